package io.epmesh.simulator;

import static io.epmesh.simulator.VirtualTime.MILLI;

import io.epmesh.gossip.wire.MalformedMessageException;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.Bundle;
import io.epmesh.gossip.wire.Message.Probe;
import io.epmesh.gossip.wire.Message.Summary;
import io.epmesh.gossip.wire.MessageCodec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Times the probes of one run of a peer on the wire, and computes the multiplier that the protocol
/// allows it. The core is not asked, so a core that waits longer than that gains no time.
final class RoundTrips {
    private static final long PROMPT = 200 * MILLI;
    private static final long SLOWEST = 4 * PROMPT;

    /// Summary and Bundle. Decoding the other types too would slow each seed down.
    private static final List<Integer> TYPES_WITH_PROBES = List.of(4, 14);

    /// By the number of the probe.
    private final Map<Long, Long> sentAt = new HashMap<>();

    private long smoothed;

    void sent(byte[] message, long now) {
        probes(message, true).forEach(probe -> sentAt.putIfAbsent(probe.number(), now));
    }

    /// An answer to an earlier run, or to a clone, may look as late as any.
    void received(byte[] message, long now) {
        probes(message, false)
                .forEach(probe -> add(now - sentAt.getOrDefault(probe.number(), now - SLOWEST)));
    }

    void stoodStill() {
        add(SLOWEST);
    }

    double multiplier() {
        return Math.max(1, (double) smoothed / PROMPT);
    }

    private void add(long roundTrip) {
        smoothed += (Math.min(roundTrip, SLOWEST) - smoothed) / 8;
    }

    private static Stream<Probe> probes(byte[] bytes, boolean areQuestions) {
        try {
            return TYPES_WITH_PROBES.contains(MessageCodec.typeIn(bytes))
                    ? probes(MessageCodec.decode(bytes).message(), areQuestions)
                    : Stream.empty();
        } catch (MalformedMessageException e) {
            throw new IllegalStateException("a peer sent a malformed message", e);
        }
    }

    private static Stream<Probe> probes(Message message, boolean areQuestions) {
        return switch (message) {
            case Bundle bundle ->
                    bundle.messages().stream().flatMap(it -> probes(it, areQuestions));
            case Summary summary when summary.answerWanted() == areQuestions ->
                    summary.probe().stream();
            default -> Stream.empty();
        };
    }
}
