package io.epmesh.core.mesh;

import io.epmesh.gossip.Changes;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.names.PeerHosts.Host;
import io.epmesh.names.table.NameTable;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Tracks the peers that may only be restarting: those that have just gone down, and those that
/// this peer has not heard of since its own start. A restart and a dead host look the same at
/// first, so only time can tell them apart. Thread-safe.
public final class RestartingPeers {
    /// How long a peer counts as restarting. This also delays a failover to a standby that uses the
    /// host's name.
    public static final Duration LIMIT = Duration.ofSeconds(15);

    /// @param number tells the outages of a peer apart, so that the limit of an earlier one does
    ///   not end a later one
    private record Outage(Host host, long number) {}

    private final Map<PeerId, Outage> outages = new ConcurrentHashMap<>();
    private final AtomicLong numbers = new AtomicLong();
    private final Consumer<Runnable> afterLimit;
    private final Runnable onExpiry;

    /// @param afterLimit runs a task after [#LIMIT]
    /// @param onExpiry called when a peer no longer counts as restarting
    RestartingPeers(Consumer<Runnable> afterLimit, Runnable onExpiry) {
        this.afterLimit = afterLimit;
        this.onExpiry = onExpiry;
    }

    /// Adds the members that may have stopped together with this peer.
    ///
    /// @param members as the file `members` has them
    void addRemembered(List<RememberedMember> members, Instant now) {
        members.stream()
                .filter(it -> it.deadSince().orElse(now).plus(LIMIT).isAfter(now))
                .forEach(it -> add(Host.of(it.id(), it.description(), false)));
    }

    /// Applies the changes since a table, and returns the hosts whose peers count as restarting.
    Set<Host> next(NameTable before, Snapshot after, Changes changes) {
        for (PeerId peer : changes.owners()) {
            OwnerView owner = after.owners().get(peer);
            if (owner == null || owner.phase() != Phase.ORPHANED) {
                outages.remove(peer);
            } else if (before.isLiving(peer)) {
                before.peerHosts().ofPeer(peer).ifPresent(this::add);
            }
        }
        return outages.values().stream().map(Outage::host).collect(Collectors.toUnmodifiableSet());
    }

    private void add(Host host) {
        Outage outage = new Outage(host, numbers.incrementAndGet());
        outages.put(host.peer(), outage);
        afterLimit.accept(() -> {
            if (outages.remove(host.peer(), outage)) {
                onExpiry.run();
            }
        });
    }
}
