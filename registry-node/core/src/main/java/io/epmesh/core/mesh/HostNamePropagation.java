package io.epmesh.core.mesh;

import io.epmesh.gossip.PeerId;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Tracks the period after a host first joins the mesh or gets a new name, during which nodes on
/// other hosts may still fail to resolve its name. Thread-safe: each step is one compare-and-set.
///
/// The other peers add the host to their hosts files once their system resolver has answered for
/// its name, and a running node rereads that file only every 5 s. The reread cannot be observed, so
/// this class waits out the interval. The wait starts when this peer's own hosts file is complete,
/// since the peers on both sides query their resolvers at the same moment.
///
/// The wait applies even if the other hosts list no nodes, because a starting node reads the file
/// before it registers.
public final class HostNamePropagation {
    /// The 5 s after which Erlang rereads a hosts file, plus a second for the other peers to write
    /// theirs.
    static final Duration REREAD = Duration.ofSeconds(6);

    /// The longest wait for this peer's hosts file. It exceeds the time that a resolver takes if
    /// its first name server is dead. A longer delay says nothing about the files of other hosts.
    static final Duration RESOLVER_LIMIT = Duration.ofSeconds(30);

    /// What the peer knows at one moment.
    ///
    /// @param others the other peers in its name table
    /// @param hostsPending whether its own hosts file may still lack one of them
    public record Facts(boolean hasJoined, Set<PeerId> others, boolean hostsPending) {}

    private sealed interface Stage {}

    /// @param knownTo the peers that already know this host by its names
    private record Joining(Set<PeerId> knownTo) implements Stage {}

    private record Resolving(long sinceNanos) implements Stage {}

    private record Rereading(long sinceNanos) implements Stage {}

    private record Over() implements Stage {}

    private final Supplier<Facts> facts;
    private final LongSupplier clock;
    private final AtomicReference<Stage> stage;

    /// Starts in the state before the join.
    ///
    /// @param previouslyKnownPeers the peers that knew this host before it restarted
    /// @param clock in nanoseconds
    public HostNamePropagation(
            Set<PeerId> previouslyKnownPeers, Supplier<Facts> facts, LongSupplier clock) {
        this.stage = new AtomicReference<>(new Joining(Set.copyOf(previouslyKnownPeers)));
        this.facts = facts;
        this.clock = clock;
    }

    /// Advances the state from the current [Facts], so it must be polled. Once it has returned
    /// true, it does so until [#renamed] is called.
    ///
    /// @return whether the peer has joined, and the nodes of other hosts can resolve this host
    public boolean isOver() {
        return stage.updateAndGet(this::next) instanceof Over;
    }

    /// Starts again, because the host has a name that no other peer knows yet.
    public void renamed() {
        stage.set(new Joining(Set.of()));
    }

    private Stage next(Stage current) {
        return switch (current) {
            case Joining joining -> afterJoining(joining, facts.get());
            case Resolving(long since) ->
                    facts.get().hostsPending() && !hasPassed(RESOLVER_LIMIT, since)
                            ? current
                            : new Rereading(clock.getAsLong());
            case Rereading(long since) -> hasPassed(REREAD, since) ? new Over() : current;
            case Over _ -> current;
        };
    }

    private Stage afterJoining(Joining current, Facts now) {
        if (!now.hasJoined()) {
            return current;
        }
        boolean isNew =
                !now.others().isEmpty() && Collections.disjoint(now.others(), current.knownTo());
        return isNew ? next(new Resolving(clock.getAsLong())) : new Over();
    }

    private boolean hasPassed(Duration time, long sinceNanos) {
        return clock.getAsLong() - sinceNanos >= time.toNanos();
    }
}
