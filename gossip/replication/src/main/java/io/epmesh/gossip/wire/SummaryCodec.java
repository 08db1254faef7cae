package io.epmesh.gossip.wire;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.bytes.MalformedException;
import io.epmesh.base.network.RoundTrip;
import io.epmesh.gossip.Digest;
import io.epmesh.gossip.status.Vitals;
import io.epmesh.gossip.wire.Message.Probe;
import io.epmesh.gossip.wire.Message.Summary;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// The body of a [Summary]. Readers skip the sections and flags that they do not know.
///
/// ```
/// | flags 8: 1 answer wanted, 2 relies, 4 seeks | count 32 | section 8 | value 64 | …
/// ```
final class SummaryCodec {
    private static final int ANSWER_WANTED = 1;
    private static final int RELIES = 2;
    private static final int SEEKS = 4;

    private static final int SECTION_OWNERS = 1;
    private static final int SECTION_MAPPINGS = 2;
    private static final int SECTION_NONCE = 3;
    private static final int SECTION_UPTIME = 4;
    private static final int SECTION_RESIDENT = 5;
    private static final int SECTION_WALL = 6;
    private static final int SECTION_PROBE = 7;
    private static final int SECTION_ROUND_TRIP = 8;

    private SummaryCodec() {}

    static void write(FieldWriter out, Summary summary) {
        Map<Integer, Long> sections = new LinkedHashMap<>();
        sections.put(SECTION_OWNERS, summary.digest().owners());
        sections.put(SECTION_MAPPINGS, summary.digest().mappings());
        summary.nonce().ifPresent(it -> sections.put(SECTION_NONCE, it));
        summary.vitals()
                .ifPresent(it -> {
                    sections.put(SECTION_UPTIME, it.uptimeMillis());
                    sections.put(SECTION_RESIDENT, it.residentBytes());
                    sections.put(SECTION_WALL, it.wallMillis());
                });
        int flags = summary.answerWanted() ? ANSWER_WANTED : 0;
        if (summary.probe().isPresent()) {
            Probe probe = summary.probe().get();
            sections.put(SECTION_PROBE, probe.number());
            if (probe.roundTrip().isSlow()) {
                sections.put(SECTION_ROUND_TRIP, probe.roundTrip().nanos());
            }
            flags |= (probe.relies() ? RELIES : 0) | (probe.seeks() ? SEEKS : 0);
        }
        out.u8(flags).u32(sections.size());
        sections.forEach((section, value) -> out.u8(section).i64(value));
    }

    static Summary read(FieldReader in) {
        int flags = in.u8("flags");
        Map<Integer, Long> sections = new HashMap<>();
        in.list("sections", 255, 9, r -> sections.put(r.u8("section"), r.i64("value")));
        Long owners = sections.get(SECTION_OWNERS);
        Long mappings = sections.get(SECTION_MAPPINGS);
        if (owners == null || mappings == null) {
            throw new MalformedException(
                    "summary sections: " + sections.keySet() + " (expected: 1 and 2 among them)");
        }
        RoundTrip roundTrip = new RoundTrip(sections.getOrDefault(SECTION_ROUND_TRIP, 0L));
        return new Summary(
                (flags & ANSWER_WANTED) != 0,
                new Digest(owners, mappings),
                Optional.ofNullable(sections.get(SECTION_NONCE)),
                vitals(sections),
                Optional.ofNullable(sections.get(SECTION_PROBE))
                        .map(it ->
                                new Probe(
                                        it,
                                        (flags & RELIES) != 0,
                                        (flags & SEEKS) != 0,
                                        roundTrip)));
    }

    /// A later version may omit some of these sections. The vitals are then ignored.
    private static Optional<Vitals> vitals(Map<Integer, Long> sections) {
        Long uptime = sections.get(SECTION_UPTIME);
        Long resident = sections.get(SECTION_RESIDENT);
        Long wall = sections.get(SECTION_WALL);
        return uptime == null || resident == null || wall == null
                ? Optional.empty()
                : Optional.of(new Vitals(uptime, resident, wall));
    }
}
