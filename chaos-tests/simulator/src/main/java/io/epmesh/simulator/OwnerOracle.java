package io.epmesh.simulator;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.StateVersion;
import java.util.HashMap;
import java.util.Map;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// Records the entries that each owner has published with each state version, and its state version
/// at each heartbeat.
final class OwnerOracle {
    private record State(PeerId owner, StateVersion stateVersion) {}

    private record OwnerHeartbeat(PeerId owner, Heartbeat heartbeat) {}

    private final Map<State, PMap<Key, Bytes>> entries = new HashMap<>();

    /// For each heartbeat of an owner, the state version in the first message that carried it.
    private final Map<OwnerHeartbeat, StateVersion> stateVersionAt = new HashMap<>();

    private final Map<PeerId, Heartbeat> newestHeard = new HashMap<>();
    private final Map<PeerId, Long> heardAt = new HashMap<>();

    void published(OwnerView own) {
        PMap<Key, Bytes> before =
                entries.putIfAbsent(new State(own.id(), own.stateVersion()), own.entries());
        if (before != null && !before.equals(own.entries())) {
            throw new Violation(
                    Invariant.UNIQUE,
                    "%s published different entries at %s: %s and %s",
                    own.id(),
                    own.stateVersion(),
                    before,
                    own.entries());
        }
    }

    void sent(WireHeader header) {
        stateVersionAt.putIfAbsent(
                new OwnerHeartbeat(header.sender(), header.heartbeat()), header.stateVersion());
    }

    /// Called when a peer receives a message with that header.
    void heard(WireHeader header, long now) {
        Heartbeat newest = newestHeard.get(header.sender());
        if (newest == null || header.heartbeat().compareTo(newest) > 0) {
            newestHeard.put(header.sender(), header.heartbeat());
        }
        heardAt.put(header.sender(), now);
    }

    /// When any peer last received a message from that owner.
    long heardAt(PeerId owner) {
        return heardAt.getOrDefault(owner, 0L);
    }

    void checkEntries(OwnerView view, Object observer) {
        PMap<Key, Bytes> expected =
                view.stateVersion().version() == StateVersion.LEFT
                        ? HashTreePMap.empty()
                        : entries.get(new State(view.id(), view.stateVersion()));
        if (!view.entries().equals(expected)) {
            throw new Violation(
                    Invariant.ENTRIES_EXACT,
                    "%s shows %s at %s: %s (expected: %s)",
                    observer,
                    view.id(),
                    view.stateVersion(),
                    view.entries(),
                    expected);
        }
    }

    /// Called when an owner has just become living.
    void checkRevived(OwnerView view, Object observer) {
        StateVersion min = stateVersionAt.get(new OwnerHeartbeat(view.id(), view.heartbeat()));
        if (min != null && view.stateVersion().compareTo(min) < 0) {
            throw new Violation(
                    Invariant.NO_STALE_REVIVAL,
                    "%s shows %s as living at %s, older than %s at %s",
                    observer,
                    view.id(),
                    view.stateVersion(),
                    min,
                    view.heartbeat());
        }
    }
}
