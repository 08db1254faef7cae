package io.epmesh.relay;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// All cables, and the policy that they follow. Owned by the event loop.
final class Cables implements Cable.Owner {
    private final int limit;
    private final Map<Long, Cable> cables = new LinkedHashMap<>();
    private final HeldBytes held;
    private final Gatekeeper keeper;
    private Policy policy = (_, _, _) -> Treatment.OPEN;
    private long lastId;
    private int sources;

    Cables(int limit, HeldBytes held, Gatekeeper keeper) {
        this.limit = limit;
        this.held = held;
        this.keeper = keeper;
    }

    /// Counts a connection that may become a cable, or resets it if there are too many. Returns
    /// whether it was admitted.
    boolean admit(Channel source) {
        if (Math.max(sources, cables.size()) >= limit) {
            Cable.abort(source);
            return false;
        }
        sources++;
        source.closeFuture().addListener(_ -> sources--);
        return true;
    }

    /// Turns an admitted connection into a cable, treated as the policy says.
    ///
    /// @param seek called once, to connect the target
    /// @return empty if the policy says reset; that is then done
    Optional<Cable> add(
            Channel sourceEnd,
            String source,
            String target,
            Policy.Span span,
            Consumer<Cable> seek) {
        return switch (policy.between(source, target, span)) {
            case Treatment.Reset() -> {
                Cable.abort(sourceEnd);
                yield Optional.empty();
            }
            case Treatment.Carry carry -> {
                Cable cable =
                        new Cable(
                                ++lastId, source, target, span, sourceEnd, carry, held, seek, this);
                cables.put(cable.id(), cable);
                sourceEnd.pipeline().addLast(new CableEnd(cable));
                yield Optional.of(cable);
            }
        };
    }

    @Override
    public void refused(Cable cable, Gatekeeper.Refusal why) {
        keeper.refused(cable.source(), cable.target(), why);
    }

    /// Resets the cable that holds the most, which is one whose receiver has stalled.
    @Override
    public void makeRoom() {
        cables.values().stream()
                .max(Comparator.comparingLong(Cable::heldBytes))
                .ifPresent(Cable::reset);
    }

    @Override
    public void ended(Cable cable) {
        cables.remove(cable.id());
    }

    void govern(Policy fresh) {
        policy = fresh;
        for (Cable cable : List.copyOf(cables.values())) {
            cable.govern(fresh.between(cable.source(), cable.target(), cable.span()));
        }
    }

    void resetTunnels(Set<InetAddress> hosts) {
        for (Cable cable : List.copyOf(cables.values())) {
            if (cable.span() == Policy.Span.HALF && cable.hasEndAt(hosts)) {
                cable.reset();
            }
        }
    }

    List<CableView> views() {
        return cables.values().stream().map(Cable::view).toList();
    }

    void close() {
        List.copyOf(cables.values()).forEach(Cable::reset);
    }
}
