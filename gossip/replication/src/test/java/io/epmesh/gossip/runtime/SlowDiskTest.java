package io.epmesh.gossip.runtime;

import static io.epmesh.gossip.runtime.MeshPeer.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.gossip.WriteOutcome.Done;
import io.epmesh.gossip.WriteOutcome.Refused;
import io.epmesh.gossip.WriteOutcome.Unknown;
import io.epmesh.gossip.journal.FaultyDisk;
import io.epmesh.gossip.status.PeerReport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.HashTreePMap;

/// A disk whose syncs hang or fail delays only clients that wait for a write.
class SlowDiskTest {
    private static final Key A = new Key(3, Bytes.utf8("a@h"));
    private static final Key B = new Key(3, Bytes.utf8("b@h"));
    private static final Key X = new Key(1, Bytes.utf8("x"));
    private static final Bytes V = Bytes.utf8("v");

    private final MemoryNetworks networks = new MemoryNetworks();
    private final FaultyDisk disk = new FaultyDisk();
    private final List<MeshPeer> peers = new ArrayList<>();
    @TempDir Path directory;
    private MeshPeer slow;
    private MeshPeer other;

    @BeforeEach
    void start() throws Exception {
        slow =
                add(
                        MeshPeer.withShortCloseTimeout(
                                1, disk.open(directory.resolve("slow")), networks));
        other = add(MeshPeer.of(2, 1, directory.resolve("other"), networks));
        slow.start();
        other.start();
        slow.await(shown -> isLiving(shown, other));
        other.await(shown -> isLiving(shown, slow));
    }

    @AfterEach
    void close() throws InterruptedException {
        disk.recover();
        peers.forEach(MeshPeer::close);
        slow.gossip.awaitJournal();
    }

    @Test
    void sync_thatHangs_stopsNeitherGossipNorRegistrationsNorOtherPeersMappings() throws Exception {
        disk.hang();
        CompletableFuture<WriteOutcome> put =
                slow.gossip.write(List.of(MappingChange.put(A, V))).toCompletableFuture();
        slow.own(HashTreePMap.singleton(X, V));
        other.await(shown -> shows(shown, X));
        assertThat(await(other.gossip.write(List.of(MappingChange.put(B, V)))))
                .isEqualTo(new Done());
        slow.await(shown -> shown.mappings().containsKey(B));
        assertThat(
                        other.statuses()
                                .getOrDefault(slow.id, Optional.empty())
                                .flatMap(PeerReport::measurement))
                .isPresent();
        assertThat(put).as("nobody knows that it is durable").isNotDone();
        assertThat(slow.snapshot().mappings()).doesNotContainKey(A);
        disk.recover();
        assertThat(await(put)).isEqualTo(new Done());
        other.await(shown -> shown.mappings().containsKey(A));
    }

    @Test
    void sync_thatFails_isAnsweredUnknownAndShownToNobody() throws Exception {
        disk.breakSyncs();
        assertThat(await(slow.gossip.write(List.of(MappingChange.put(A, V)))))
                .isInstanceOf(Unknown.class);
        slow.own(HashTreePMap.singleton(X, V));
        other.await(shown -> shows(shown, X));
        assertThat(other.snapshot().mappings()).doesNotContainKey(A);
        disk.recover();
        assertThat(await(slow.gossip.write(List.of(MappingChange.put(B, V)))))
                .isEqualTo(new Done());
        other.await(shown -> shown.mappings().containsKey(B));
    }

    @Test
    void awaitJournal_diskHangs_blocksUntilTheDiskRecovers() throws Exception {
        disk.hang();
        CompletableFuture<WriteOutcome> put =
                slow.gossip.write(List.of(MappingChange.put(A, V))).toCompletableFuture();
        Polling.await("the write is on its way to the disk").until(disk::hasHung);
        slow.gossip.close();
        assertThat(await(put)).isInstanceOf(Unknown.class);
        CompletableFuture<Void> free =
                CompletableFuture.runAsync(
                        () -> {
                            try {
                                slow.gossip.awaitJournal();
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                            }
                        },
                        Thread.ofPlatform().daemon()::start);
        assertThat(free).isNotDone();
        disk.recover();
        await(free);
    }

    /// The write certainly did not happen, so the outcome must be `Refused`, not `Unknown`.
    @Test
    void disk_thatIsFull_refusesTheWrite() throws Exception {
        disk.fill();
        assertThat(await(slow.gossip.write(List.of(MappingChange.put(A, V)))))
                .isInstanceOf(Refused.class);
        disk.recover();
        assertThat(await(slow.gossip.write(List.of(MappingChange.put(B, V)))))
                .isEqualTo(new Done());
        other.await(shown -> shown.mappings().containsKey(B));
        assertThat(other.snapshot().mappings()).doesNotContainKey(A);
    }

    private MeshPeer add(MeshPeer peer) {
        peers.add(peer);
        return peer;
    }

    private boolean shows(Snapshot shown, Key key) {
        Snapshot.OwnerView view = shown.owners().get(slow.id);
        return view != null && view.entries().containsKey(key);
    }

    private static boolean isLiving(Snapshot shown, MeshPeer peer) {
        Snapshot.OwnerView view = shown.owners().get(peer.id);
        return view != null && view.phase() == Snapshot.Phase.LIVING;
    }
}
