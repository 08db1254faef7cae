package io.epmesh.gossip.runtime;

import static io.epmesh.gossip.runtime.MeshPeer.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.gossip.WriteOutcome.Done;
import io.epmesh.gossip.WriteOutcome.Refused;
import io.epmesh.gossip.journal.Journal;
import io.epmesh.gossip.mappings.JournalCodec;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.status.PeerReport;
import io.epmesh.gossip.status.Reach;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.HashTreePMap;

/// Whole peers, with threads and disks, over a network in memory and in virtual time.
class GossipTest {
    private static final Key A = new Key(3, Bytes.utf8("a@h"));
    private static final Key X = new Key(1, Bytes.utf8("x"));
    private static final Bytes V = Bytes.utf8("v");

    private final MemoryNetworks networks = new MemoryNetworks();
    private final List<MeshPeer> peers = new ArrayList<>();
    @TempDir Path directory;

    @AfterEach
    void close() {
        peers.forEach(MeshPeer::close);
    }

    @Test
    void snapshot_beforeTheStart_holdsWhatTheJournalHeld() throws Exception {
        MeshPeer before = peer(1, 1).start();
        await(before.gossip.write(List.of(MappingChange.put(A, V))));
        before.close();
        MeshPeer after = peer(1, 2);
        assertThat(after.snapshot().mappings()).containsOnlyKeys(A);
        assertThat(after.snapshot().self()).isEqualTo(after.id);
        assertThat(after.snapshot().owners()).containsOnlyKeys(after.id);
    }

    @Test
    void put_answered_isOnTheDiskAndShown() throws Exception {
        MeshPeer peer = peer(1, 1).start();
        assertThat(await(peer.gossip.write(List.of(MappingChange.put(A, V)))))
                .isEqualTo(new Done());
        assertThat(onDisk(1).byKey()).containsOnlyKeys(A);
        assertThat(peer.snapshot().mappings()).containsOnlyKeys(A);
    }

    @Test
    void put_onOnePeer_reachesTheOthersAndTheirDisks() throws Exception {
        MeshPeer one = peer(1, 1).start();
        MeshPeer two = peer(2, 1).start();
        met(one, two);
        await(one.gossip.write(List.of(MappingChange.put(A, V))));
        two.await(shown -> shown.mappings().containsKey(A));
        two.close(); // writes of others are synced within half a second, or on close
        assertThat(onDisk(2).byKey()).containsOnlyKeys(A);
    }

    @Test
    void statuses_writeAndRequestInOneStep_noAnswerBeforeTheWriteIsShown() throws Exception {
        MeshPeer one = peer(1, 1).start();
        MeshPeer two = peer(2, 1).start();
        met(one, two);
        Semaphore mayShow = new Semaphore(0);
        AtomicInteger held = new AtomicInteger();
        two.beforeShowing =
                shown -> {
                    if (held.get() > 0 || shown.mappings().containsKey(A)) {
                        held.incrementAndGet();
                        mayShow.acquireUninterruptibly();
                    }
                };
        networks.time.remove(two.gossip);
        try {
            await(one.gossip.write(List.of(MappingChange.put(A, V))));
            Polling.await("the second peer is busy").until(() -> held.get() == 1);
            await(one.gossip.write(List.of(MappingChange.remove(A))));
            var statuses = one.gossip.statuses(Reach.MESH).toCompletableFuture();
            await(
                    one.gossip.write(
                            List.of(
                                    MappingChange.remove(
                                            A)))); // a no-op that returns after the query is sent
            mayShow.release();
            Polling.await("it is about to show the removal").until(() -> held.get() == 2);
            networks.time.advanceUntil("the query has ended", statuses::isDone);

            assertThat(
                            await(statuses)
                                    .getOrDefault(two.id, Optional.empty())
                                    .flatMap(PeerReport::measurement))
                    .isEmpty();
        } finally {
            mayShow.release(1_000);
        }
    }

    @Test
    void remove_onAnotherPeer_takesItAwayEverywhere() throws Exception {
        MeshPeer one = peer(1, 1).start();
        MeshPeer two = peer(2, 1).start();
        met(one, two);
        await(one.gossip.write(List.of(MappingChange.put(A, V))));
        two.await(shown -> shown.mappings().containsKey(A));
        assertThat(await(two.gossip.write(List.of(MappingChange.remove(A))))).isEqualTo(new Done());
        one.await(shown -> !shown.mappings().containsKey(A));
        assertThat(await(one.gossip.write(List.of(MappingChange.remove(A)))))
                .as("of nothing")
                .isEqualTo(new Done(false));
    }

    @Test
    void put_valueBeyondItsLimit_isRefused() throws Exception {
        MeshPeer peer = peer(1, 1).start();
        Bytes large = Bytes.copyOf(new byte[Limits.VALUE_BYTES + 1]);
        assertThat(await(peer.gossip.write(List.of(MappingChange.put(A, large)))))
                .isEqualTo(new Refused("value: 8193 bytes (expected: <= 8192)"));
    }

    @Test
    void write_withoutAJournal_isRefusedAndTheRestGoesOn() throws Exception {
        MeshPeer one = peer(1, 1).start();
        MeshPeer mute = add(MeshPeer.withoutJournal(2, networks)).start();
        met(one, mute);
        assertThat(await(mute.gossip.write(List.of(MappingChange.put(A, V)))))
                .isInstanceOf(Refused.class);
        assertThat(await(mute.gossip.write(List.of(MappingChange.remove(A)))))
                .isInstanceOf(Refused.class);
        await(one.gossip.write(List.of(MappingChange.put(A, V))));
        mute.await(shown -> shown.mappings().containsKey(A));
        mute.own(HashTreePMap.singleton(X, V));
        one.await(shown -> entries(shown, mute).containsKey(X));
    }

    @Test
    void ownEntries_changed_reachTheOthers() throws Exception {
        MeshPeer one = peer(1, 1).start();
        MeshPeer two = peer(2, 1).start();
        met(one, two);
        one.own(HashTreePMap.singleton(X, V));
        two.await(shown -> V.equals(entries(shown, one).get(X)));
        one.own(HashTreePMap.empty());
        two.await(shown -> entries(shown, one).isEmpty());
    }

    @Test
    void forget_peerThatIsLivingOrUnknown_isRefused() throws Exception {
        MeshPeer one = peer(1, 1).start();
        MeshPeer two = peer(2, 1).start();
        met(one, two);
        assertThat(await(one.gossip.forget(two.id)))
                .isInstanceOfSatisfying(
                        Refused.class, r -> assertThat(r.reason()).contains("is running"));
        assertThat(await(one.gossip.checkForget(two.id)))
                .isEqualTo(await(one.gossip.forget(two.id)));
        assertThat(await(one.gossip.forget(new PeerId(0, 9))))
                .isInstanceOfSatisfying(
                        Refused.class, r -> assertThat(r.reason()).contains("not known"));
    }

    @Test
    void forget_peerOfAnEarlierIncarnation_tellsTheOthers_unlessItIsRunning() throws Exception {
        MeshPeer one = peer(1, 1).start();
        MeshPeer two = peer(2, 1).start();
        met(one, two);
        PeerId former = new PeerId(0, 9);
        assertThat(await(one.gossip.forget(two.id, 1, V))).isInstanceOf(Refused.class);
        assertThat(await(one.gossip.forget(former, 7, V))).isEqualTo(new Done());
        assertThat(two.await(shown -> shown.owners().containsKey(former)).owners().get(former))
                .extracting("phase", "description")
                .containsExactly(Phase.LEFT, V);
    }

    @Test
    void forget_orphan_takesItsEntriesOutEverywhere() throws Exception {
        MeshPeer one = peer(1, 1).start();
        MeshPeer two = peer(2, 1).start();
        MeshPeer gone = peer(3, 1).start();
        met(one, two, gone);
        gone.own(HashTreePMap.singleton(X, V));
        one.await(shown -> entries(shown, gone).containsKey(X));
        two.await(shown -> entries(shown, gone).containsKey(X));
        networks.cut(gone.id);
        one.await(shown -> phase(shown, gone) == Phase.ORPHANED);
        assertThat(await(one.gossip.checkForget(gone.id))).isEqualTo(new Done());
        assertThat(entries(one.snapshot(), gone)).as("still answered").containsKey(X);
        assertThat(await(one.gossip.forget(gone.id))).isEqualTo(new Done());
        for (MeshPeer peer : List.of(one, two)) {
            peer.await(shown -> phase(shown, gone) == Phase.LEFT && entries(shown, gone).isEmpty());
        }
    }

    @Test
    void publishVerification_orphanedOwner_reachesAllPeers() throws Exception {
        MeshPeer one = peer(1, 1).start();
        MeshPeer two = peer(2, 1).start();
        MeshPeer gone = peer(3, 1).start();
        met(one, two, gone);
        gone.own(HashTreePMap.singleton(X, V));
        one.await(shown -> entries(shown, gone).containsKey(X));
        two.await(shown -> entries(shown, gone).containsKey(X));
        networks.cut(gone.id);
        two.await(shown -> phase(shown, gone) == Phase.ORPHANED);
        Snapshot seen = one.await(shown -> phase(shown, gone) == Phase.ORPHANED);
        one.gossip.publishVerification(
                gone.id,
                owner(seen, gone).heartbeat(),
                HashTreePMap.singleton(X, EntryCheckResult.GONE));
        for (MeshPeer peer : List.of(one, two)) {
            peer.await(shown -> owner(shown, gone).checkResults().get(X) == EntryCheckResult.GONE);
        }
    }

    @Test
    void leave_answered_hasToldTheOthers() throws Exception {
        MeshPeer one = peer(1, 1).start();
        MeshPeer two = peer(2, 1).start();
        met(one, two);
        two.own(HashTreePMap.singleton(X, V));
        one.await(shown -> entries(shown, two).containsKey(X));
        assertThat(await(two.gossip.leave())).isEqualTo(new Done());
        two.close();
        one.await(shown -> phase(shown, two) == Phase.LEFT && entries(shown, two).isEmpty());
    }

    @Test
    void statuses_ofPeersThatAgree_haveEqualDigests() throws Exception {
        MeshPeer one = peer(1, 1).start();
        MeshPeer two = peer(2, 1).start();
        met(one, two);
        await(one.gossip.write(List.of(MappingChange.put(A, V))));
        two.await(shown -> shown.mappings().containsKey(A));
        Map<PeerId, Optional<PeerReport>> statuses = one.statuses();
        assertThat(statuses).containsOnlyKeys(one.id, two.id);
        PeerReport own = statuses.getOrDefault(one.id, Optional.empty()).orElseThrow();
        PeerReport other = statuses.getOrDefault(two.id, Optional.empty()).orElseThrow();
        assertThat(other.digest()).isEqualTo(own.digest());
        assertThat(other.differences()).isEmpty();
        PeerReport.Measurement told = other.measurement().orElseThrow();
        assertThat(told.vitals().uptimeMillis()).isEqualTo(MeshPeer.UPTIME_MILLIS);
        assertThat(told.vitals().residentBytes()).isEqualTo(two.id.low());
        assertThat(told.roundTrip()).isPositive();
        assertThat(told.clockAhead().abs())
                .as("same clock, rounded to milliseconds")
                .isLessThanOrEqualTo(told.roundTrip().plusMillis(2));
    }

    @Test
    void statuses_silentPeer_hasNoReport() throws Exception {
        MeshPeer one = peer(1, 1).start();
        MeshPeer two = peer(2, 1).start();
        met(one, two);
        networks.cut(two.id);
        Map<PeerId, Optional<PeerReport>> statuses = one.statuses();
        assertThat(statuses.get(one.id)).isPresent();
        assertThat(statuses.getOrDefault(two.id, Optional.empty())).isEmpty();
    }

    @Test
    void identity_usedByAClone_isGivenUp() throws Exception {
        MeshPeer original = peer(1, 1).start();
        MeshPeer other = peer(2, 1).start();
        met(original, other);
        MeshPeer clone = add(MeshPeer.of(1, 2, directory.resolve("cloned"), networks)).start();
        clone.own(HashTreePMap.singleton(X, V));
        other.await(shown -> entries(shown, clone).containsKey(X));
        original.awaitIdentityTaken();
    }

    @Test
    void journal_withARecordOfALaterVersion_stopsTheStart() throws IOException {
        Path file = directory.resolve("journal-1");
        try (Journal journal = Journal.open(file).journal()) {
            journal.append(new byte[] {9});
        }
        assertThatThrownBy(() -> peer(1, 1))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("cannot read");
    }

    @Test
    void put_whileThePeerIsClosing_isStillAnswered() throws Exception {
        MeshPeer peer = peer(1, 1).start();
        List<CompletableFuture<WriteOutcome>> puts = new ArrayList<>();
        for (int i = 0; i < 3_000; i++) {
            puts.add(peer.gossip.write(List.of(MappingChange.put(A, V))).toCompletableFuture());
        }
        peer.close();
        puts.add(peer.gossip.write(List.of(MappingChange.put(A, V))).toCompletableFuture());
        for (CompletableFuture<WriteOutcome> put : puts) {
            await(put);
        }
        assertThat(await(puts.getLast())).isEqualTo(new Refused("this peer has stopped"));
        assertThat(await(peer.gossip.leave())).isInstanceOf(Refused.class);
        assertThat(peer.gossip.statuses(Reach.MESH).toCompletableFuture())
                .isCompletedExceptionally();
    }

    private MeshPeer peer(int number, long incarnation) throws IOException {
        return add(
                MeshPeer.of(number, incarnation, directory.resolve("journal-" + number), networks));
    }

    private MeshPeer add(MeshPeer peer) {
        peers.add(peer);
        return peer;
    }

    private static void met(MeshPeer... all) {
        for (MeshPeer peer : all) {
            for (MeshPeer other : all) {
                peer.await(shown -> phase(shown, other) == Phase.LIVING);
            }
        }
    }

    private Mappings onDisk(int number) throws Exception {
        Path copy =
                Files.copy(
                        directory.resolve("journal-" + number),
                        directory.resolve("copy-" + System.nanoTime()));
        Journal.Opened opened = Journal.open(copy);
        opened.journal().close();
        Mappings replayed = Mappings.EMPTY;
        for (byte[] record : opened.records()) {
            replayed = JournalCodec.replay(replayed, record);
        }
        return replayed;
    }

    private static Snapshot.OwnerView owner(Snapshot shown, MeshPeer peer) {
        Snapshot.OwnerView view = shown.owners().get(peer.id);
        if (view == null) {
            throw new AssertionError(peer.id + " is not known");
        }
        return view;
    }

    private static Phase phase(Snapshot shown, MeshPeer peer) {
        Snapshot.OwnerView view = shown.owners().get(peer.id);
        return view == null ? Phase.LEFT : view.phase();
    }

    private static Map<Key, Bytes> entries(Snapshot shown, MeshPeer peer) {
        Snapshot.OwnerView view = shown.owners().get(peer.id);
        return view == null ? Map.of() : view.entries();
    }
}
