package io.epmesh.node.mesh;

import io.epmesh.gossip.PeerId;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The time after a host's first join in which the nodes of other hosts may not resolve its name.
/// Thread-safe: each step is one compare-and-set.
///
/// The other peers list the host when their resolver has answered for its name, and a running node
/// rereads the list only every 5 s. Nothing shows when it has, so that time has to pass. It counts
/// from when this peer's own hosts file is complete, since the peers on both sides ask their
/// resolvers at the same moment.
///
/// Hosts without nodes get no shortcut: a node reads the file before it registers.
public final class Introduction {
    /// Erlang's 5 s, and a second for the other peers to write their files.
    static final Duration REREAD = Duration.ofSeconds(6);

    /// Longer than a resolver takes if its first name server is dead. A hosts file that is still
    /// incomplete then says nothing about those of other hosts.
    static final Duration RESOLVER_LIMIT = Duration.ofSeconds(30);

    /// What the peer knows at one moment.
    ///
    /// @param others the other peers in its name table
    /// @param hostsPending whether its own hosts file may still lack one of them
    public record Facts(boolean hasJoined, Set<PeerId> others, boolean hostsPending) {}

    private sealed interface Stage {}

    private record Joining() implements Stage {}

    private record Resolving(long sinceNanos) implements Stage {}

    private record Rereading(long sinceNanos) implements Stage {}

    private record Over() implements Stage {}

    private final Set<PeerId> acquaintances;
    private final Supplier<Facts> facts;
    private final LongSupplier clock;
    private final AtomicReference<Stage> stage = new AtomicReference<>(new Joining());

    /// @param acquaintances the peers that know this host from an earlier run
    /// @param clock in nanoseconds
    public Introduction(Set<PeerId> acquaintances, Supplier<Facts> facts, LongSupplier clock) {
        this.acquaintances = Set.copyOf(acquaintances);
        this.facts = facts;
        this.clock = clock;
    }

    /// Follows the facts, so call it regularly until it returns true. From then on it always does.
    ///
    /// @return whether the peer has joined, and the nodes of other hosts can resolve this host
    public boolean isOver() {
        return stage.updateAndGet(this::next) instanceof Over;
    }

    private Stage next(Stage current) {
        return switch (current) {
            case Joining _ -> afterJoining(facts.get());
            case Resolving(long since) ->
                    facts.get().hostsPending() && !hasPassed(RESOLVER_LIMIT, since)
                            ? current
                            : new Rereading(clock.getAsLong());
            case Rereading(long since) -> hasPassed(REREAD, since) ? new Over() : current;
            case Over _ -> current;
        };
    }

    private Stage afterJoining(Facts now) {
        if (!now.hasJoined()) {
            return new Joining();
        }
        boolean isNew =
                !now.others().isEmpty() && Collections.disjoint(now.others(), acquaintances);
        return isNew ? next(new Resolving(clock.getAsLong())) : new Over();
    }

    private boolean hasPassed(Duration time, long sinceNanos) {
        return clock.getAsLong() - sinceNanos >= time.toNanos();
    }
}
