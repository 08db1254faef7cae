package io.epmesh.addon.relay.proxy;

import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.Gatekeeper;
import io.epmesh.addon.relay.api.Policy;
import io.epmesh.addon.relay.api.Treatment;
import io.netty.channel.Channel;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import io.netty.util.concurrent.PromiseCombiner;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// All cables (relayed connections) of a relay, and the policy that decides whether each is open,
/// delayed, stalled or reset. Confined to the event loop.
final class Cables {
    private final int limit;
    private final Map<Long, Cable> cables = new LinkedHashMap<>();
    private final HeldBytes held;
    private final Gatekeeper keeper;
    private final DeadCables dead = new DeadCables();
    private Policy policy = (_, _, _) -> Treatment.OPEN;
    private long lastId;
    private int sources;
    private boolean isClosed;

    Cables(int limit, HeldBytes held, Gatekeeper keeper) {
        this.limit = limit;
        this.held = held;
        this.keeper = keeper;
    }

    /// Counts a connection that may become a cable, or resets it if there are too many. Returns
    /// whether it was admitted.
    boolean admit(Channel source) {
        if (Math.max(sources, cables.size()) >= limit) {
            keeper.exceeded(Gatekeeper.Limit.CABLES, "a new connection");
            Cable.abort(source);
            return false;
        }
        sources++;
        source.closeFuture().addListener(_ -> sources--);
        return true;
    }

    /// Creates a cable for an admitted connection, and applies the current policy to it.
    ///
    /// @param startConnect called at most once, to start connecting to the target
    /// @return empty if the policy requires a reset or the relay is closing; the connection is then
    ///   reset
    Optional<Cable> add(
            Channel sourceEnd,
            String source,
            String target,
            Policy.Span span,
            Consumer<Cable> startConnect) {
        Treatment treatment = policy.between(source, target, span);
        if (isClosed || treatment.equals(Treatment.RESET)) {
            Cable.abort(sourceEnd);
            return Optional.empty();
        }
        Cable cable =
                new Cable(
                        ++lastId,
                        source,
                        target,
                        span,
                        sourceEnd,
                        treatment,
                        held,
                        startConnect,
                        this);
        cables.put(cable.id(), cable);
        sourceEnd.pipeline().addLast(new CableEnd(cable));
        return Optional.of(cable);
    }

    /// The cable is about to be reset, because its traffic failed the handshake or TLS check.
    void refused(Cable cable, Gatekeeper.Refusal why) {
        keeper.refused(cable.source(), cable.target(), why);
    }

    /// Frees memory above the hard limit, by resetting the cable that buffers the most data,
    /// typically because its receiver has stopped reading.
    void makeRoom() {
        cables.values().stream()
                .max(Comparator.comparingLong(Cable::heldBytes))
                .ifPresent(cable -> {
                    keeper.exceeded(
                            Gatekeeper.Limit.MEMORY,
                            "the cable from %s to %s".formatted(cable.source(), cable.target()));
                    cable.reset();
                });
    }

    /// The cable has ended and released its buffers. Called once.
    void ended(Cable cable) {
        cables.remove(cable.id());
    }

    Policy policy() {
        return policy;
    }

    void applyPolicy(Policy fresh) {
        policy = fresh;
        for (Cable cable : List.copyOf(cables.values())) {
            cable.applyTreatment(fresh.between(cable.source(), cable.target(), cable.span()));
        }
    }

    void resetTrunks(Set<InetAddress> hosts) {
        for (Cable cable : List.copyOf(cables.values())) {
            if (cable.span() == Policy.Span.HALF && cable.hasEndAt(hosts)) {
                cable.resetPermanently();
            }
        }
    }

    void sweep() {
        dead.sweep(List.copyOf(cables.values()));
    }

    /// Resets the cables of `nodes`, except stalled cables, and completes `closed` when their
    /// sockets have closed. See [Relay#endCablesOf].
    void endCablesOf(Set<String> nodes, Promise<Void> closed) {
        PromiseCombiner ends = new PromiseCombiner(ImmediateEventExecutor.INSTANCE);
        for (Cable cable : List.copyOf(cables.values())) {
            if (!cable.isCut()
                    && (nodes.contains(cable.source()) || nodes.contains(cable.target()))) {
                cable.ends().forEach(end -> ends.add(end.closeFuture()));
                cable.resetPermanently();
            }
        }
        ends.finish(closed);
    }

    /// The cables by their ids, oldest first.
    Map<Long, CableView> views() {
        Map<Long, CableView> views = new LinkedHashMap<>();
        cables.forEach((id, cable) -> views.put(id, cable.view()));
        return views;
    }

    /// Resets all cables in a single event loop task. A node that sees one cable fail therefore
    /// cannot report that to other nodes over a cable that is still open.
    void close() {
        isClosed = true;
        List.copyOf(cables.values()).forEach(Cable::reset);
    }
}
