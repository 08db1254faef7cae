package io.epmesh.gossip.jgroups;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Waits;
import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.BroughtWrites;
import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.discovery.JoinTarget;
import io.epmesh.gossip.discovery.NetworkSettings;
import io.epmesh.gossip.journal.Identity;
import io.epmesh.gossip.runtime.Gossip;
import io.epmesh.gossip.runtime.GossipStatistics;
import io.epmesh.gossip.status.Vitals;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// The entries of the largest owner allowed reach a newcomer over sockets, in a single copy.
class LargeStateTest {
    private static final int ENTRIES = 16_000;
    private static final PeerId FULL = new PeerId(1, 1);
    private static final PeerId NEW = new PeerId(2, 2);

    @Tag("integration")
    @Test
    void newcomer_largeOwner_receivesAllEntries() throws Exception {
        assertThat(transfer()).isGreaterThan(1_000L * ENTRIES);
    }

    /// A transfer that takes too long is repeated. `LargeAnswersTest` shows when, in virtual time.
    @Tag("timing")
    @Test
    void newcomer_getsASingleCopy() throws Exception {
        assertThat(transfer()).isLessThan(2 * 1_100L * ENTRIES);
    }

    /// Returns the bytes that were sent in parts until the newcomer had all entries.
    private static long transfer() throws Exception {
        PMap<Key, Bytes> many = HashTreePMap.empty();
        for (int i = 0; i < ENTRIES; i++) {
            many = many.plus(new Key(1, Bytes.utf8("n" + i)), Bytes.wrap(new byte[1_000]));
        }
        CompletableFuture<InetSocketAddress> bound = new CompletableFuture<>();
        CompletableFuture<Void> shown = new CompletableFuture<>();
        try (Gossip full = peer(FULL, many, List.of(), bound, new CompletableFuture<>())) {
            full.start();
            InetSocketAddress seed = bound.get(Waits.HANG_MILLIS, TimeUnit.MILLISECONDS);
            List<JoinTarget> seeds =
                    List.of(
                            new JoinTarget.Peer(
                                    seed.getHostString(), seed.getPort(), OptionalInt.empty()));
            try (Gossip newcomer =
                    peer(NEW, HashTreePMap.empty(), seeds, new CompletableFuture<>(), shown)) {
                newcomer.start();
                shown.get(Waits.HANG_MILLIS, TimeUnit.MILLISECONDS);
            }
            return full.statistics().sent().stream()
                    .filter(count -> count.type().equals("part"))
                    .mapToLong(GossipStatistics.Count::bytes)
                    .sum();
        }
    }

    private static Gossip peer(
            PeerId id,
            PMap<Key, Bytes> own,
            List<JoinTarget> seeds,
            CompletableFuture<InetSocketAddress> bound,
            CompletableFuture<Void> shown)
            throws IOException {
        NetworkSettings settings =
                new NetworkSettings(
                        "test",
                        id,
                        1,
                        () ->
                                new NetworkSettings.Place(
                                        InetAddress.getLoopbackAddress(), 0, Optional.empty()),
                        new NetworkSettings.Join(seeds, Optional.empty()),
                        Optional.empty());
        return Gossip.of(
                new Identity(id, 1, false),
                Optional.empty(),
                new DefaultNetwork(
                        settings, (_, advertised) -> bound.complete(advertised), _ -> {}),
                new Self(own),
                new SplittableRandom(id.low()),
                new Shown(shown));
    }

    private record Self(PMap<Key, Bytes> entries) implements Gossip.Self {
        @Override
        public Vitals vitals() {
            return new Vitals(0, 0, 0);
        }
    }

    private record Shown(CompletableFuture<Void> all) implements Gossip.Listener {
        @Override
        public void published(Snapshot snapshot, Changes changes) {
            Snapshot.OwnerView full = snapshot.owners().get(FULL);
            if (full != null && full.entries().size() == ENTRIES) {
                all.complete(null);
            }
        }

        @Override
        public void identityTaken(boolean wasForgotten) {
            all.completeExceptionally(new AssertionError("identity taken"));
        }

        @Override
        public void keyReplaced(BroughtWrites brought) {
            all.completeExceptionally(new AssertionError("met another mesh"));
        }

        @Override
        public void failed(Throwable bug) {
            all.completeExceptionally(bug);
        }
    }
}
