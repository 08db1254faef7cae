package io.epmesh.gossip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Digest;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.membership.PeerState.Alive;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.Message.Probe;
import io.epmesh.gossip.wire.Message.Summary;
import io.epmesh.gossip.wire.MessageCodec;
import io.epmesh.gossip.wire.Outbox;
import io.epmesh.gossip.wire.Packet;
import io.epmesh.gossip.wire.Parts;
import io.epmesh.gossip.wire.VerificationResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;

/// A fixture of one peer that knows three others. These answer probes unless they are in `silent`
/// (the network reports them unreachable) or `slow` (it reports nothing). The peer's timeout
/// multiplier is 1 when a test starts.
abstract class MembershipFixture {
    static final long MILLI = 1_000_000L;
    static final PeerId SELF = new PeerId(0, 1);
    static final PeerId A = new PeerId(0, 2);
    static final PeerId B = new PeerId(0, 3);
    static final PeerId C = new PeerId(0, 4);
    static final Digest DIGEST = new Digest(0, 0);

    long now = -1_000_000 * MILLI;
    final Set<PeerId> silent = new HashSet<>();
    final Set<PeerId> slow = new HashSet<>();
    final Set<PeerId> connecting = new HashSet<>();
    final Set<PeerId> relying = new HashSet<>();
    final List<SentMessage> sent = new ArrayList<>();
    final KnownPeers knownPeers = new KnownPeers(SELF);
    private final Outbox outbox = new Outbox(new Parts(), () -> new Header(SELF, heartbeat(1), 1));
    final Membership membership =
            new Membership(knownPeers, 5, outbox, new Payload(), new SplittableRandom(1), now);

    record SentMessage(PeerId to, Message message) {}

    @BeforeEach
    void meetThree() {
        List.of(A, B, C).forEach(this::meet);
        assertThat(membership.statistics().healthMultiplier()).isEqualTo(4);
        List.of(A, B, C).forEach(id -> answer(id, new Probe(0, false, false)));
    }

    void meet(PeerId id) {
        knownPeers.admit(id, new Alive(heartbeat(1)), now, now);
        membership.heard(id, heartbeat(1), now);
    }

    /// Makes the mesh too large for all to be neighbours, and returns a peer that is not one.
    PeerId grow() {
        List<PeerId> more = IntStream.range(0, 50).mapToObj(i -> new PeerId(1, i)).toList();
        more.forEach(this::meet);
        return more.stream()
                .filter(id -> !membership.neighbours().all().contains(id))
                .findFirst()
                .orElseThrow();
    }

    static Heartbeat heartbeat(long number) {
        return new Heartbeat(5, number);
    }

    void tell(PeerId reporter, PeerId subject, long heartbeat, long ageMillis, Mark... marks) {
        membership.reported(
                reporter,
                peerSummary(subject, heartbeat(heartbeat), ageMillis, Set.of(marks)),
                now);
    }

    void probeUnreachable(PeerId id) {
        silent.add(id);
        membership.probe(id, now);
    }

    void answer(PeerId id, Probe probe) {
        membership.heard(id, knownPeers.state(id).heartbeat(), now);
        Probe echo = new Probe(probe.number(), relying.contains(id), probe.seeks());
        membership.probed(id, new Summary(false, DIGEST, Optional.of(echo)), now);
    }

    /// Clears `sent` and advances the clock, running only the ticks that membership asks for.
    void run(long millis) {
        sent.clear();
        long end = now + millis * MILLI;
        for (deliver(); now + membership.nextTickIn(now) <= end; deliver()) {
            now += membership.nextTickIn(now);
            membership.tick(now, now);
        }
        now = end;
    }

    private void deliver() {
        membership.broadcast().flush();
        for (Packet packet : outbox.drain()) {
            Message message = MessageCodec.decode(packet.bytes().toArray()).message();
            List<Message> messages =
                    message instanceof Message.Bundle(List<Message> all) ? all : List.of(message);
            messages.forEach(it -> deliver(new SentMessage(((Packet.To) packet).peer(), it)));
        }
    }

    private void deliver(SentMessage outgoing) {
        sent.add(outgoing);
        if (silent.contains(outgoing.to())) {
            reportUnreachable(outgoing);
        } else if (connecting.contains(outgoing.to())) {
            membership.connecting(outgoing.to());
        } else if (outgoing.message() instanceof Summary summary
                && summary.answerWanted()
                && !slow.contains(outgoing.to())) {
            answer(outgoing.to(), summary.probe().orElseThrow());
        }
    }

    /// Reports the receiver as unreachable, but only for pings. A real network does not know of the
    /// failure yet when a probe's first message is sent.
    private void reportUnreachable(SentMessage outgoing) {
        if (outgoing.message() instanceof Message.Ping) {
            membership.unreachable(outgoing.to());
        }
    }

    List<PeerId> receivers(Class<? extends Message> type) {
        return sent.stream()
                .filter(it -> type.isInstance(it.message()))
                .map(SentMessage::to)
                .toList();
    }

    Set<Mark> marks(PeerId id) {
        return membership.marks(knownPeers.find(id).orElseThrow(), now);
    }

    private static PeerSummary peerSummary(
            PeerId id, Heartbeat heartbeat, long ageMillis, Set<Mark> marks) {
        return new PeerSummary(
                id, StateVersion.NONE, marks, heartbeat, 1, ageMillis, VerificationResult.NONE);
    }

    private final class Payload implements Membership.Payload {
        @Override
        public Digest digest() {
            return DIGEST;
        }

        @Override
        public Optional<PeerSummary> peerSummary(PeerId id, long at) {
            return Optional.of(
                    id.equals(SELF)
                            ? MembershipFixture.peerSummary(id, membership.heartbeat(), 0, Set.of())
                            : MembershipFixture.peerSummary(
                                    id, knownPeers.state(id).heartbeat(), 0, marks(id)));
        }
    }
}
