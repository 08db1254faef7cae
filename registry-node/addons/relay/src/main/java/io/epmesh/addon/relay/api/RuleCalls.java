package io.epmesh.addon.relay.api;

import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.api.session.Call;
import io.epmesh.api.session.Codec;
import io.epmesh.api.session.Rights;
import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import java.util.List;
import java.util.Optional;

/// The requests that make and end the rules for cables. A rule without `lastsMillis` lasts forever.
public final class RuleCalls {
    private static final List<Treatment> TREATMENTS = List.of(Treatment.STALL, Treatment.RESET);
    private static final Codec<Changed> CHANGED =
            new Codec<>(CableCodec::changed, CableCodec::changed);

    public static final Call<Cut, Changed> CUT = define(48, Cut.CODEC);

    /// Opens the cables between two groups; without groups, all that are cut or slowed.
    public static final Call<Optional<Groups>, Changed> FIX =
            define(49, Groups.CODEC.optional("sides"));

    public static final Call<Slow, Changed> SLOW = define(50, Slow.CODEC);

    public static final Call<Partition, Changed> PARTITION = define(54, Partition.CODEC);

    /// Ends the rule with the given id.
    public static final Call<String, Changed> FIX_RULE = define(55, Codec.text("rule"));

    /// Like [#SLOW], with a bandwidth limit.
    public static final Call<Limit, Changed> LIMIT = define(56, Limit.CODEC);

    /// What happens to a cut cable.
    public enum Treatment {
        STALL,
        RESET
    }

    /// Two groups of nodes, as patterns.
    public record Groups(List<String> left, List<String> right) {
        static final Codec<Groups> CODEC = new Codec<>((out, it) -> it.write(out), Groups::read);

        private static Groups read(FieldReader in) {
            return new Groups(
                    in.list("left", it -> it.string("left")),
                    in.list("right", it -> it.string("right")));
        }

        private FieldWriter write(FieldWriter out) {
            return out.list(left, FieldWriter::string).list(right, FieldWriter::string);
        }
    }

    /// Cuts the cables between two groups.
    public record Cut(
            Groups sides, boolean oneWay, Treatment treatment, Optional<Long> lastsMillis) {
        static final Codec<Cut> CODEC =
                new Codec<>(
                        (out, it) ->
                                it.sides
                                        .write(out)
                                        .bool(it.oneWay)
                                        .choice(it.treatment, TREATMENTS)
                                        .optional(it.lastsMillis, FieldWriter::i64),
                        in ->
                                new Cut(
                                        Groups.read(in),
                                        in.bool("oneWay"),
                                        in.choice("treatment", TREATMENTS),
                                        readLasts(in)));
    }

    /// Slows the cables between two groups.
    public record Slow(
            Groups sides,
            boolean oneWay,
            long latencyMillis,
            long jitterMillis,
            Optional<Long> lastsMillis) {
        static final Codec<Slow> CODEC = new Codec<>((out, it) -> it.write(out), Slow::read);

        private FieldWriter write(FieldWriter out) {
            return sides.write(out)
                    .bool(oneWay)
                    .u32(latencyMillis)
                    .u32(jitterMillis)
                    .optional(lastsMillis, FieldWriter::i64);
        }

        private static Slow read(FieldReader in) {
            return new Slow(
                    Groups.read(in),
                    in.bool("oneWay"),
                    in.u32("latency"),
                    in.u32("jitter"),
                    readLasts(in));
        }
    }

    /// Slows the cables between two groups, and limits their bandwidth.
    public record Limit(Slow slow, long bytesPerSecond) {
        static final Codec<Limit> CODEC =
                new Codec<>(
                        (out, it) -> it.slow.write(out).u32(it.bytesPerSecond),
                        in -> new Limit(Slow.read(in), in.u32("bandwidth")));
    }

    /// Cuts the cables between nodes that share no group.
    public record Partition(
            List<List<String>> groups,
            boolean oneWay,
            Treatment treatment,
            Optional<Long> lastsMillis) {
        static final Codec<Partition> CODEC =
                new Codec<>((out, it) -> it.write(out), Partition::read);

        private void write(FieldWriter out) {
            out.list(groups, (group, nodes) -> group.list(nodes, FieldWriter::string))
                    .bool(oneWay)
                    .choice(treatment, TREATMENTS)
                    .optional(lastsMillis, FieldWriter::i64);
        }

        private static Partition read(FieldReader in) {
            return new Partition(
                    in.list("groups", group -> group.list("group", it -> it.string("node"))),
                    in.bool("oneWay"),
                    in.choice("treatment", TREATMENTS),
                    readLasts(in));
        }
    }

    /// One part of the answer to an accepted rule or fix.
    ///
    /// @param report the same in each part
    public record Changed(
            boolean more, List<RuleResult.RuleWarning> warnings, RuleResult.Report report) {}

    private RuleCalls() {}

    private static <Q> Call<Q, Changed> define(int type, Codec<Q> request) {
        return Call.of(type, Rights.OPERATOR, request, CHANGED).afterBarrier();
    }

    private static Optional<Long> readLasts(FieldReader in) {
        return in.optional("lasts", it -> it.i64("lasts"));
    }
}
