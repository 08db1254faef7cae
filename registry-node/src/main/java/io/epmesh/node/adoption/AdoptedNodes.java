package io.epmesh.node.adoption;

import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.epmd.requests.Adoptions;
import io.epmesh.node.local.SelfDescription;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/// Registrations that a peer keeps without a connection from their node. Each lasts until its node
/// registers again or can no longer be proven to be the same. Thread-safe.
public final class AdoptedNodes implements Adoptions {
    private static final Duration ROUND_TIMEOUT = Duration.ofSeconds(3);

    /// Consecutive rounds in which a node may fail to identify itself. It may be suspended or busy.
    private static final int MAX_MISSES = 3;

    private final Prover prover;
    private final Executor executor;
    private final Listener listener;
    private final List<Registration> registrations = new ArrayList<>();

    /// Invariant: holds only nodes that have neither registered again nor been dropped.
    private final Map<Long, Adopted> adoptedById = new ConcurrentHashMap<>();

    /// Consecutive misses by registration id. Used only by [#verify].
    private final Map<Long, Integer> misses = new HashMap<>();

    private record Adopted(Registration registration, RecordedNode node) {}

    /// Called on the EPMD event loop.
    public interface Listener {
        /// A node has registered again.
        ///
        /// @param adopted its old registration, which has ended
        /// @param successor its new registration
        void handedOver(Registration adopted, Registration successor);
    }

    /// Adopts nodes.
    ///
    /// @param nodes oldest first, each proven
    /// @param executor for tasks that may block briefly
    public AdoptedNodes(
            List<RecordedNode> nodes, Prover prover, Executor executor, Listener listener) {
        this.prover = prover;
        this.executor = executor;
        this.listener = listener;
        for (RecordedNode node : nodes) {
            Registration registration = node.registration(registrations.size() + 1L);
            registrations.add(registration);
            add(registration, node);
        }
    }

    /// Adds a proven node that the server has adopted after startup.
    public void add(Registration registration, RecordedNode node) {
        adoptedById.put(registration.id(), new Adopted(registration, node));
    }

    @Override
    public List<Registration> registrations() {
        return List.copyOf(registrations);
    }

    @Override
    public CompletionStage<Holder> contested(
            Registration holder, PortInfo newcomer, InetAddress source) {
        Adopted adopted = adoptedById.get(holder.id());
        if (adopted == null) {
            return CompletableFuture.completedStage(Holder.GONE);
        }
        return CompletableFuture.completedFuture(adopted.node())
                .thenComposeAsync(node -> prover.contest(node, newcomer, source), executor)
                .thenApply(contest ->
                        switch (contest.holder()) {
                            case PROVEN -> contest.isSameNode() ? Holder.SAME_NODE : Holder.LIVES;
                            case UNIDENTIFIED, UNCHECKED -> Holder.LIVES;
                            case NONE -> Holder.GONE;
                        });
    }

    @Override
    public void handedOver(Registration holder, Registration successor) {
        adoptedById.remove(holder.id());
        listener.handedOver(holder, successor);
    }

    /// Stores the names and creations that nodes have reported since, for use as proof.
    ///
    /// @param description a node's name and creation, once a handshake has revealed them
    public void learn(Function<Registration, Optional<SelfDescription>> description) {
        for (Adopted adopted : adoptedById.values()) {
            if (adopted.node().description().isEmpty()) {
                description
                        .apply(adopted.registration())
                        .ifPresent(self ->
                                adoptedById.replace(
                                        adopted.registration().id(),
                                        adopted,
                                        new Adopted(
                                                adopted.registration(),
                                                adopted.node().withDescription(self))));
            }
        }
    }

    /// Proves all nodes again. For one thread at a time; blocks for a few seconds at most.
    ///
    /// @param drop called for each node that is not proven to be the same
    public void verify(Consumer<Registration> drop) throws InterruptedException {
        Map<Long, Adopted> now = Map.copyOf(adoptedById);
        Map<RecordedNode, Proof> proofs =
                prover.prove(now.values().stream().map(Adopted::node).toList(), ROUND_TIMEOUT);
        misses.keySet().retainAll(now.keySet());
        now.forEach((id, adopted) -> {
            Proof proof = proofs.getOrDefault(adopted.node(), Proof.UNIDENTIFIED);
            int missed = proof == Proof.UNIDENTIFIED ? misses.merge(id, 1, Integer::sum) : 0;
            if (proof == Proof.PROVEN) {
                misses.remove(id);
            } else if (proof == Proof.NONE || missed > MAX_MISSES) {
                if (adoptedById.remove(id) != null) {
                    drop.accept(adopted.registration());
                }
            }
        });
    }
}
