package io.epmesh.core.mesh;

import io.epmesh.core.local.PeerAddresses;
import io.epmesh.core.mesh.OrphanCheckResults.Probe;
import io.epmesh.epmd.handshake.DistributionHandshake;
import io.epmesh.epmd.handshake.HandshakeResult;
import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PublishedNode;
import io.epmesh.names.PublishedNode.Flag;
import io.epmesh.names.Verifier;
import io.epmesh.names.table.NameTable;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.pcollections.PMap;

/// Checks whether the nodes of an orphaned owner, a peer that was declared dead, still run. This
/// peer does so if it is elected as that owner's verifier, or as a witness that rechecks the nodes
/// that the verifier cannot reach.
///
/// Each node is probed with a handshake soon after its owner is declared dead, and every few
/// seconds from then on, or once a minute after it is gone. The results are gossiped as a
/// verification, which withdraws missing or replaced nodes by the rules of [OrphanCheckResults].
/// Nodes that may not be probed get no check result, so they stay listed.
///
/// Owned by the thread of `scheduler`.
public final class OrphanVerification {
    private static final long TICK_MILLIS = 1_000;

    /// How often the nodes of one owner are probed.
    private static final long PROBE_INTERVAL_NANOS = 3_000_000_000L;

    private static final int MAX_IN_FLIGHT = 64;

    private final DistributionHandshake handshake;
    private final ScheduledExecutorService scheduler;
    private final Supplier<NameTable> table;
    private final ResultPublisher publish;
    private final Consumer<Throwable> onBug;
    private final LongSupplier nanoTime;
    private final Map<PeerId, Long> probedAt = new HashMap<>();
    private final Map<PeerId, OrphanCheckResults> checkResults = new HashMap<>();

    /// The owners at the last tick, if none was orphaned. Ticks skip their work while these are
    /// unchanged.
    private Map<PeerId, OwnerView> healthy = Map.of();

    /// Nodes of orphaned owners that log every handshake. Later probes only connect to them.
    private final Map<PeerId, Set<Key>> noisyNodes = new ConcurrentHashMap<>();

    /// The owners for which a round of probes is running. A round removes its owner when it ends.
    private final Set<PeerId> inProgress = ConcurrentHashMap.newKeySet();

    /// Publishes the check results for an owner's nodes.
    public interface ResultPublisher {
        void publish(OwnerView owner, PMap<Key, EntryCheckResult> checkResults);
    }

    /// @param scheduler reports tasks that fail
    /// @param onBug called when a round has failed, which is always a bug
    public OrphanVerification(
            DistributionHandshake handshake,
            ScheduledExecutorService scheduler,
            Supplier<NameTable> table,
            ResultPublisher publish,
            Consumer<Throwable> onBug,
            LongSupplier nanoTime) {
        this.handshake = handshake;
        this.scheduler = scheduler;
        this.table = table;
        this.publish = publish;
        this.onBug = onBug;
        this.nanoTime = nanoTime;
    }

    public void start() {
        var _ =
                scheduler.scheduleWithFixedDelay(
                        this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        Snapshot snapshot = table.get().snapshot();
        if (snapshot.owners().equals(healthy)) {
            return;
        }
        long now = nanoTime.getAsLong();
        Map<PeerId, OwnerView> orphans = new LinkedHashMap<>(snapshot.owners());
        orphans.values().removeIf(owner -> owner.phase() != Phase.ORPHANED);
        probedAt.keySet().retainAll(orphans.keySet());
        noisyNodes.keySet().retainAll(orphans.keySet());
        checkResults.keySet().retainAll(orphans.keySet());
        for (OwnerView owner : orphans.values()) {
            Long last = probedAt.get(owner.id());
            boolean due = last == null || now - last >= PROBE_INTERVAL_NANOS;
            if (due && !inProgress.contains(owner.id())) {
                startRound(
                        owner,
                        Verifier.withWitnesses(owner.id(), snapshot).indexOf(snapshot.self()),
                        now);
            }
        }
        healthy = orphans.isEmpty() ? snapshot.owners() : Map.of();
    }

    /// @param rank 0 if this peer is the verifier, higher for a witness, negative for neither
    private void startRound(OwnerView owner, int rank, long now) {
        OrphanCheckResults own =
                checkResults.computeIfAbsent(owner.id(), _ -> new OrphanCheckResults(now));
        if (rank < 0) {
            return;
        }
        Set<Key> skipped = own.skippedInRound(owner.checkResults(), now);
        List<PublishedNode> nodes = registrations(owner);
        nodes.removeIf(node -> skipped.contains(node.key()));
        if (rank > 0) {
            nodes.removeIf(
                    node -> !OrphanCheckResults.needsWitness(owner.checkResults(), node.key()));
        }
        if (nodes.isEmpty()) {
            return;
        }
        probedAt.put(owner.id(), now);
        inProgress.add(owner.id());
        Rule rule =
                rank > 0
                        ? OrphanCheckResults::ofWitness
                        : (verification, probes) ->
                                own.ofVerifier(verification, probes, nanoTime.getAsLong());
        Thread.ofVirtual().name("verify").start(() -> verify(owner, nodes, rule));
    }

    private interface Rule {
        PMap<Key, EntryCheckResult> next(
                PMap<Key, EntryCheckResult> verification, Map<Key, Probe> probes);
    }

    /// The owner's nodes that may be probed.
    private List<PublishedNode> registrations(OwnerView owner) {
        Optional<PeerDescription> description = table.get().description(owner.id());
        List<PublishedNode> registrations = new ArrayList<>();
        owner.entries()
                .forEach((key, value) ->
                        PublishedNode.decode(key, value)
                                .filter(node -> description.filter(node::mayProbe).isPresent())
                                .ifPresent(registrations::add));
        return registrations;
    }

    /// One round, on its own thread: [#MAX_IN_FLIGHT] nodes at a time, so as not to flood a host
    /// that has many.
    private void verify(OwnerView owner, List<PublishedNode> all, Rule rule) {
        try {
            Map<Key, Probe> probes = new HashMap<>();
            for (int from = 0; from < all.size(); from += MAX_IN_FLIGHT) {
                Map<Key, CompletableFuture<Optional<Probe>>> asked = new HashMap<>();
                for (PublishedNode node :
                        all.subList(from, Math.min(from + MAX_IN_FLIGHT, all.size()))) {
                    asked.put(node.key(), ask(owner, node));
                }
                for (Map.Entry<Key, CompletableFuture<Optional<Probe>>> each : asked.entrySet()) {
                    Optional<Probe> probe = each.getValue().join();
                    if (probe.isEmpty()) {
                        return; // out of sockets, so publish no results
                    }
                    probes.put(each.getKey(), probe.get());
                }
            }
            // Read the check results again, since another peer may have published some during this
            // round.
            PMap<Key, EntryCheckResult> verification =
                    table.get().snapshot().owners().getOrDefault(owner.id(), owner).checkResults();
            PMap<Key, EntryCheckResult> next = rule.next(verification, probes);
            if (!next.equals(verification)) {
                publish.publish(owner, next);
            }
        } catch (RejectedExecutionException stopping) {
            // the peer is stopping, and another one will verify
        } catch (RuntimeException bug) {
            onBug.accept(bug);
        } finally {
            inProgress.remove(owner.id());
        }
    }

    private CompletableFuture<Optional<Probe>> ask(OwnerView owner, PublishedNode node) {
        Optional<String> address =
                table.get().description(owner.id()).map(peer -> address(node, peer));
        if (node.port() == 0 || address.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.of(Probe.REFUSED));
        }
        InetSocketAddress target = new InetSocketAddress(address.get(), node.port());
        if (target.isUnresolved()) {
            return CompletableFuture.completedFuture(Optional.of(Probe.REFUSED));
        }
        Set<Key> noisy = noisyNodes.computeIfAbsent(owner.id(), _ -> ConcurrentHashMap.newKeySet());
        CompletionStage<HandshakeResult> asked =
                node.has(Flag.DECLINED) || noisy.contains(node.key())
                        ? handshake.reach(target)
                        : handshake.ask(target, node.epmd().protocol().highestVersion());
        return asked.thenApply(
                        result -> {
                            if (result.isLogged()) {
                                noisy.add(node.key());
                            }
                            return probe(node, result);
                        })
                .toCompletableFuture();
    }

    /// The address to probe. For a node that listens on all addresses this is its peer's advertised
    /// address, because an address in the node's name may be on a network that this peer cannot
    /// reach.
    private static String address(PublishedNode node, PeerDescription owner) {
        return node.address().isPresent()
                ? PeerAddresses.addressForPeers(node, owner)
                : owner.advertise().getFirst();
    }

    /// A node is proven if its name and creation match those that were verified earlier.
    ///
    /// @return empty: the node was not probed
    static Optional<Probe> probe(PublishedNode node, HandshakeResult result) {
        return switch (result) {
            case HandshakeResult.Identified(var full, var creation, _) -> {
                boolean sameName =
                        node.has(Flag.HOST_VERIFIED)
                                ? full.equals(node.shortName() + "@" + node.host())
                                : full.startsWith(node.shortName() + "@");
                boolean sameCreation =
                        !node.has(Flag.CREATION_VERIFIED)
                                || creation.isEmpty()
                                || creation.getAsLong() == node.creation();
                yield Optional.of(sameName && sameCreation ? Probe.PROVEN : Probe.REFUSED);
            }
            case HandshakeResult.Accepts _,
                    HandshakeResult.Encrypted _,
                    HandshakeResult.NotAllowed _ ->
                    Optional.of(Probe.ACCEPTS);
            case HandshakeResult.Refused refused ->
                    Optional.of(refused.isPortClosed() ? Probe.REFUSED : Probe.UNREACHABLE);
            case HandshakeResult.OutOfSockets _ -> Optional.empty();
        };
    }
}
