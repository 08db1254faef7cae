package io.epmesh.node.adoption;

import io.epmesh.base.system.ListeningSockets;
import io.epmesh.base.system.ListeningSockets.Listener;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.node.handshake.DistributionHandshake;
import io.epmesh.node.handshake.HandshakeResult;
import io.epmesh.node.local.SelfDescription;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Checks whether recorded nodes are still the ones that registered. There are two proofs: the
/// node's socket still listens, on any address; or the node reports the same full name and creation
/// in a distribution handshake. Thread-safe.
public final class Prover {
    private static final int MAX_CONCURRENT = 64;

    /// A node listens on one address or on all. Further ones belong to other programs.
    private static final int MAX_ADDRESSES = 4;

    private final DistributionHandshake handshake;
    private final ListeningSockets.Source sockets;
    private final Predicate<InetAddress> isOwn;
    private final Predicate<PortInfo> mayAsk;

    /// Uses what the system reports at the time of each check.
    ///
    /// @param sockets the current listening sockets; empty if the system does not list them
    /// @param isOwn whether an address is this host's
    /// @param mayAsk whether this peer may connect to a node; only its socket proves the others
    public Prover(
            DistributionHandshake handshake,
            ListeningSockets.Source sockets,
            Predicate<InetAddress> isOwn,
            Predicate<PortInfo> mayAsk) {
        this.handshake = handshake;
        this.sockets = sockets;
        this.isOwn = isOwn;
        this.mayAsk = mayAsk;
    }

    /// Checks all nodes, a few at a time. Blocks until all are decided, but no longer than
    /// `timeout`.
    ///
    /// @param timeout after which undecided nodes count as [Proof#UNIDENTIFIED]
    public Map<RecordedNode, Proof> prove(Collection<RecordedNode> nodes, Duration timeout)
            throws InterruptedException {
        if (nodes.isEmpty()) {
            return Map.of();
        }
        long end = System.nanoTime() + timeout.toNanos();
        Optional<ListeningSockets> now =
                sockets.read(
                        nodes.stream().map(it -> it.info().port()).collect(Collectors.toSet()));
        Map<RecordedNode, Proof> proofs = new ConcurrentHashMap<>();
        Semaphore permits = new Semaphore(MAX_CONCURRENT);
        CountDownLatch undecided = new CountDownLatch(nodes.size());
        for (RecordedNode node : nodes) {
            if (!permits.tryAcquire(end - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                break;
            }
            var _ =
                    prove(node, now)
                            .whenComplete((proof, bug) -> {
                                proofs.put(node, bug == null ? proof : Proof.UNIDENTIFIED);
                                permits.release();
                                undecided.countDown();
                            });
        }
        boolean _ = undecided.await(end - System.nanoTime(), TimeUnit.NANOSECONDS);
        Map<RecordedNode, Proof> known = new ConcurrentHashMap<>(proofs);
        nodes.forEach(node -> known.putIfAbsent(node, Proof.UNIDENTIFIED));
        return known;
    }

    /// Whether a node that claims a recorded name is the recorded node itself. It must be on the
    /// same port of the same host, and only the recorded node may listen there.
    ///
    /// @param claim the port and versions that the claimant sent
    /// @param source the claimant's address
    public CompletableFuture<Contest> contest(
            RecordedNode node, PortInfo claim, InetAddress source) {
        Optional<ListeningSockets> now =
                sockets.read(Set.copyOf(List.of(node.info().port(), claim.port())));
        boolean sameHost =
                source.equals(node.source()) || (isOwn.test(source) && isOwn.test(node.source()));
        boolean samePlace = sameHost && claim.port() == node.info().port();
        boolean alone =
                now.map(known -> known.at(claim.port()).size() == 1).orElse(true)
                        || !isOwn.test(source);
        boolean isClaimantsPort = samePlace && alone;
        // A starting node listens already, but answers only after it has registered. So silence
        // protects no name at the claimant's own port, or once the recorded socket has closed.
        boolean mustAnswer = isClaimantsPort || (now.isPresent() && node.socket().isPresent());
        return prove(node, now)
                .thenApply(proof -> mustAnswer && proof == Proof.UNIDENTIFIED ? Proof.NONE : proof)
                .thenApply(proof -> new Contest(proof, isClaimantsPort && proof == Proof.PROVEN));
    }

    /// The result of [#contest].
    ///
    /// @param holder the proof of the recorded node
    /// @param isSameNode whether the claimant is the recorded node
    public record Contest(Proof holder, boolean isSameNode) {}

    private CompletableFuture<Proof> prove(RecordedNode node, Optional<ListeningSockets> now) {
        int port = node.info().port();
        boolean listens =
                now.isPresent()
                        && node.socket().isPresent()
                        && now.get().holds(port, node.socket().getAsLong());
        if (listens) {
            return CompletableFuture.completedFuture(Proof.PROVEN);
        }
        if (!mayAsk.test(node.info()) || node.description().isEmpty()) {
            boolean socketsUnknown = now.isEmpty() && node.socket().isPresent();
            return CompletableFuture.completedFuture(socketsUnknown ? Proof.UNCHECKED : Proof.NONE);
        }
        List<CompletableFuture<Proof>> asked = new ArrayList<>();
        for (InetAddress address : addresses(node, now)) {
            asked.add(
                    handshake
                            .ask(new InetSocketAddress(address, port), node.info().highestVersion())
                            .thenApply(result -> proof(node.description().get(), result))
                            .toCompletableFuture());
        }
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
                .thenApply(_ ->
                        asked.stream()
                                .map(CompletableFuture::join)
                                .min(Proof::compareTo)
                                .orElse(Proof.NONE));
    }

    /// The addresses to try for a handshake: those where something listens on the node's port. For
    /// a node on another host, or if the system does not list its sockets, the address from which
    /// it registered.
    private Set<InetAddress> addresses(RecordedNode node, Optional<ListeningSockets> now) {
        if (now.isEmpty() || !isOwn.test(node.source())) {
            return Set.of(node.source());
        }
        Set<InetAddress> addresses = new LinkedHashSet<>();
        for (Listener listener : now.get().at(node.info().port())) {
            if (addresses.size() < MAX_ADDRESSES) {
                addresses.add(listener.dialAddress());
            }
        }
        return addresses;
    }

    private static Proof proof(SelfDescription description, HandshakeResult result) {
        return switch (result) {
            case HandshakeResult.Identified(var fullName, var creation, _) ->
                    fullName.equals(description.fullName())
                                    && creation.isPresent()
                                    && creation.getAsLong() == description.creation()
                            ? Proof.PROVEN
                            : Proof.NONE;
            case HandshakeResult.Accepts _,
                    HandshakeResult.Encrypted _,
                    HandshakeResult.NotAllowed _ ->
                    Proof.UNIDENTIFIED;
            case HandshakeResult.Refused _ -> Proof.NONE;
            case HandshakeResult.OutOfSockets _ -> Proof.UNCHECKED;
        };
    }
}
