package io.epmesh.gossip.replica;

import static io.epmesh.gossip.replica.Introductions.introduce;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.entries.Owners;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.mappings.Writes;
import io.epmesh.gossip.membership.Rings;
import io.epmesh.gossip.status.Difference;
import io.epmesh.gossip.status.PeerReport;
import io.epmesh.gossip.status.Reach;
import io.epmesh.gossip.status.Vitals;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.Message.Summary;
import io.epmesh.gossip.wire.MessageCodec;
import io.epmesh.gossip.wire.Packet;
import io.epmesh.gossip.wire.VerificationResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;

/// Two peers whose packets the test delivers or drops.
class StatusQueryProtocolTest {
    private static final PeerId A = new PeerId(1, 1);
    private static final PeerId B = new PeerId(2, 2);
    private static final Key X = new Key(1, Bytes.utf8("x"));
    private static final Key MAPPED = new Key(3, Bytes.utf8("a@h"));
    private static final Bytes V = Bytes.utf8("v");
    private static final long MILLI = 1_000_000;

    private final Replica a = peer(A, new Vitals(1, 1, 1_000_000));
    private final Replica b = peer(B, new Vitals(60_000, 70, 1_005_000));
    private long now;

    /// The result of the latest status query.
    private CompletableFuture<Map<PeerId, Optional<PeerReport>>> result = new CompletableFuture<>();

    @BeforeEach
    void meet() {
        a.own(HashTreePMap.singleton(X, V));
        b.own(HashTreePMap.singleton(X, V));
        introduce(a, B, now);
        introduce(b, A, now);
        exchange();
        assertThat(a.digest()).isEqualTo(b.digest());
    }

    @Test
    void status_ofAPeerThatAgrees_hasItsVitals() {
        PeerReport told = asked(40 * MILLI);
        assertThat(told.digest()).isEqualTo(a.digest());
        assertThat(told.differences()).isEmpty();
        assertThat(told.measurement())
                .contains(
                        new PeerReport.Measurement(
                                new Vitals(60_000, 70, 1_005_000),
                                Duration.ofMillis(40),
                                Duration.ofMillis(4_980)));
    }

    /// Reading the vitals measures memory use, which is too slow to do for each answer on the
    /// gossip thread.
    @Test
    void statusQuery_ofManyPeers_readsOwnVitalsOnce() {
        AtomicInteger readings = new AtomicInteger();
        Replica asker =
                new Replica(
                        new Owners(A, 1),
                        Mappings.EMPTY,
                        new SplittableRandom(1),
                        0,
                        () -> new Vitals(1, readings.incrementAndGet(), 1));
        start(asker, Reach.MESH);
        for (int i = 2; i < 50; i++) {
            Summary answer =
                    new Summary(
                            false,
                            asker.digest(),
                            Optional.of(now),
                            Optional.of(new Vitals(1, 1, 1)));
            Header from = new Header(new PeerId(i, i), new Heartbeat(1, 1), 1);
            asker.received(MessageCodec.encode(from, answer), now);
        }
        statuses(asker);
        assertThat(readings).hasValue(1);
    }

    @Test
    void status_ofAPeerThatLacksEntries_saysHowMany() {
        a.own(HashTreePMap.empty());
        a.own(HashTreePMap.singleton(X, Bytes.utf8("w")));
        a.ready(); // the packets are lost
        assertThat(asked(0).differences()).containsExactly(new Difference(Optional.of(A), 2, 0));
    }

    @Test
    void status_ofAPeerThatIsAhead_saysHowMuch() {
        b.own(HashTreePMap.empty());
        b.ready(); // the packets are lost
        assertThat(asked(0).differences()).containsExactly(new Difference(Optional.of(B), 0, 1));
    }

    @Test
    void status_ofAPeerThatLacksMappings_saysHowMany() {
        write(a, MAPPED, V);
        write(a, MAPPED, Bytes.utf8("w"));
        a.ready(); // the packets are lost
        assertThat(asked(0).differences()).containsExactly(new Difference(Optional.empty(), 2, 0));
    }

    @Test
    void status_ofAPeerThatThinksAnotherDead_namesThatOne() {
        PeerId c = new PeerId(3, 3);
        Replica other = peer(c, new Vitals(0, 0, 0));
        other.own(HashTreePMap.singleton(X, V));
        introduce(other, A, now);
        introduce(other, B, now);
        Map<PeerId, Replica> all = Map.of(A, a, B, b, c, other);
        for (int i = 0; i < 10; i++) {
            all.values().forEach(from -> from.ready().packets().forEach(it -> deliver(it, all)));
        }
        assertThat(a.digest()).isEqualTo(b.digest());
        b.connectionRefused(c, 1, now);
        now += 1_200 * MILLI; // b no longer reaches c, but a does
        b.tick(now, now);
        now += 1_200 * MILLI;
        b.tick(now, now);
        b.ready();
        start(a, Reach.MESH);
        pass(a, b);
        pass(b, a);
        assertThat(status().differences()).containsExactly(new Difference(Optional.of(c), 0, 0));
    }

    /// Queries must be cheap, since monitoring scrapes every host every few seconds.
    @Test
    void statusQuery_inALargeMesh_sendsOnlyToNeighbours() {
        for (int i = 10; i < 60; i++) {
            PeerId id = new PeerId(i, i);
            Heartbeat heartbeat = new Heartbeat(1, 1);
            PeerSummary peerSummary =
                    new PeerSummary(
                            id,
                            new StateVersion(1, 1),
                            Set.of(),
                            heartbeat,
                            1,
                            0,
                            VerificationResult.NONE);
            Message state = new Message.OwnerState(peerSummary, Map.of(), VerificationResult.NONE);
            a.received(MessageCodec.encode(new Header(id, heartbeat, 1), state), now);
        }
        a.ready();
        start(a, Reach.NEIGHBOURS);
        assertThat(a.ready().packets()).hasSizeBetween(1, 2 * Rings.COUNT);
        assertThat(statuses(a)).hasSizeBetween(2, 1 + 2 * Rings.COUNT);
        start(a, Reach.MESH);
        assertThat(a.ready().packets()).hasSizeBetween(1, 2 * Rings.COUNT);
        assertThat(statuses(a)).hasSize(52);
    }

    @Test
    void statusQuery_withoutAnAnswer_isNotComplete() {
        start(a, Reach.MESH);
        a.ready();
        assertThat(isComplete()).isFalse();
        assertThat(statuses(a)).containsEntry(B, Optional.empty());
    }

    /// A new query must not discard the answers to a query that is still running. A dashboard, a
    /// metrics scrape and a command that run at the same time would otherwise see living peers as
    /// silent.
    @Test
    void statusQuery_whileAnotherRuns_bothKeepTheirAnswers() {
        PeerId silent = new PeerId(3, 3);
        Replica other = peer(silent, new Vitals(0, 0, 0));
        other.own(HashTreePMap.singleton(X, V));
        introduce(other, A, now);
        for (int i = 0; i < 4; i++) {
            pass(other, a);
            pass(a, other);
        }
        start(a, Reach.NEIGHBOURS);
        var first = result;
        pass(a, b);
        pass(b, a);
        now += StatusQueryProtocol.TIMEOUT_NANOS - 1;
        start(a, Reach.MESH);
        var second = result;
        assertThat(isComplete()).isFalse();
        assertThat(first).isNotDone();
        assertThat(a.statusQueries().nextTickIn(now)).isEqualTo(1);
        now++;
        assertThat(isComplete()).isFalse();
        assertThat(first).isDone();
        assertThat(first.join().getOrDefault(B, Optional.empty())).isPresent();
        assertThat(first.join()).containsEntry(silent, Optional.empty());
        pass(a, b);
        pass(b, a);
        now += StatusQueryProtocol.TIMEOUT_NANOS;
        a.statusQueries().completeFinished(now);
        assertThat(second).isDone();
        assertThat(second.join().getOrDefault(B, Optional.empty())).isPresent();
        assertThat(a.statusQueries().nextTickIn(now)).isEqualTo(Long.MAX_VALUE);
    }

    /// The earlier answer has a digest from before the change, which has arrived since.
    @Test
    void answer_toAnEarlierQuery_isNotTakenForADifference() {
        start(a, Reach.NEIGHBOURS);
        pass(a, b);
        List<Packet> earlier = b.ready().packets();
        now += MILLI;
        a.own(HashTreePMap.empty());
        pass(a, b);
        start(a, Reach.MESH);
        earlier.forEach(it -> a.received(it.bytes().unsafeArray(), now));
        exchange();

        assertThat(isComplete()).isTrue();
        assertThat(status().digest()).isEqualTo(a.digest());
    }

    @Test
    void statusQuery_onlyTheAnswerToAProbeArrives_keepsWaiting() {
        start(a, Reach.MESH);
        a.ready();
        a.received(fromB(new Summary(false, a.digest(), Optional.empty())), now);
        assertThat(isComplete()).isFalse();
        assertThat(status().measurement()).isEmpty();
    }

    @Test
    void statusQuery_onASlowLink_waitsLongerButNotForever() {
        asked(1_400 * MILLI);
        asked(1_400 * MILLI);

        start(a, Reach.MESH);
        pass(a, b);
        now += 2_000 * MILLI;
        assertThat(isComplete()).isFalse();
        pass(b, a);
        assertThat(isComplete()).isTrue();
        assertThat(status().measurement()).isPresent();

        start(a, Reach.NEIGHBOURS);
        now += StatusQueryProtocol.TIMEOUT_NANOS;
        a.statusQueries().tick(now);
        assertThat(isComplete()).isFalse();
        assertThat(a.statusQueries().nextTickIn(now)).isEqualTo(3_900 * MILLI);
        now += 3_900 * MILLI;
        assertThat(isComplete()).isTrue();
    }

    @Test
    void answer_toARequestThatHasTimedOut_isNotMeasured() {
        start(a, Reach.MESH);
        a.ready();
        Summary late =
                new Summary(
                        false,
                        a.digest(),
                        Optional.of(now - StatusQueryProtocol.TIMEOUT_NANOS - 1),
                        Optional.of(new Vitals(1, 1, 1)));
        a.received(fromB(late), now);
        assertThat(status().measurement()).isEmpty();
    }

    @Test
    void answer_toASummaryWithoutANonce_hasOnlyTheDigest() throws Exception {
        Summary old = new Summary(true, a.digest(), Optional.empty(), Optional.empty());
        b.received(MessageCodec.encode(new Header(A, new Heartbeat(1, 9), 2), old), now);
        List<Packet> sent = b.ready().packets();
        assertThat(sent).hasSize(1);
        assertThat(MessageCodec.decode(sent.getFirst().bytes().unsafeArray()).message())
                .isEqualTo(new Summary(false, b.digest(), Optional.empty()));
    }

    /// Queries B's status from A. The answer arrives after `nanos`.
    private PeerReport asked(long nanos) {
        start(a, Reach.MESH);
        pass(a, b);
        now += nanos;
        pass(b, a);
        assertThat(isComplete()).isTrue();
        return status();
    }

    private void start(Replica asker, Reach reach) {
        result = new CompletableFuture<>();
        asker.statusQueries().start(reach, result, now);
    }

    private boolean isComplete() {
        a.statusQueries().completeFinished(now);
        return result.isDone();
    }

    /// Lets the latest query time out, and returns its result.
    private Map<PeerId, Optional<PeerReport>> statuses(Replica asker) {
        asker.statusQueries().completeFinished(now + StatusQueryProtocol.TIMEOUT_NANOS);
        assertThat(result).isDone();
        return result.join();
    }

    private PeerReport status() {
        Map<PeerId, Optional<PeerReport>> statuses = statuses(a);
        return statuses.getOrDefault(B, Optional.empty()).orElseThrow();
    }

    private byte[] fromB(Summary summary) {
        return MessageCodec.encode(new Header(B, new Heartbeat(1, 9), 1), summary);
    }

    private void exchange() {
        for (int i = 0; i < 10; i++) {
            pass(a, b);
            pass(b, a);
        }
    }

    private void deliver(Packet packet, Map<PeerId, Replica> all) {
        if (packet instanceof Packet.To to) {
            requireNonNull(all.get(to.peer())).received(to.bytes().toArray(), now);
        }
    }

    private void pass(Replica from, Replica to) {
        from.ready().packets().forEach(it -> to.received(it.bytes().unsafeArray(), now));
    }

    private static void write(Replica replica, Key key, Bytes value) {
        replica.write(new Writes.Request(1, 1, List.of(MappingChange.put(key, value))));
        replica.durable(replica.ready().batch().orElseThrow().id());
    }

    private static Replica peer(PeerId id, Vitals vitals) {
        return new Replica(
                new Owners(id, 1), Mappings.EMPTY, new SplittableRandom(1), 0, () -> vitals);
    }
}
