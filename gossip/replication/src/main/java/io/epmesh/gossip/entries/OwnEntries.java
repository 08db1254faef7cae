package io.epmesh.gossip.entries;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.OwnerEntries;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.wire.Message.OwnerDelta;
import io.epmesh.gossip.wire.VerificationResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// This peer's own entries and their latest changes. Owned by the gossip thread.
public final class OwnEntries {
    private final long incarnation;
    private final Deque<OwnerDelta> deltas = new ArrayDeque<>();
    private PMap<Key, Bytes> entries = HashTreePMap.empty();
    private long bytes; // of the entries
    private long version = 1;

    OwnEntries(long incarnation) {
        if (incarnation < 1) {
            throw new IllegalArgumentException(
                    "incarnation: %d (expected: >= 1)".formatted(incarnation));
        }
        this.incarnation = incarnation;
    }

    public StateVersion stateVersion() {
        return new StateVersion(incarnation, version);
    }

    public PMap<Key, Bytes> entries() {
        return entries;
    }

    public long bytes() {
        return bytes;
    }

    /// Replaces the entries. Returns the change to send to all peers, if there is one.
    public Optional<OwnerDelta> update(PMap<Key, Bytes> wanted) {
        Map<Key, Bytes> puts = new HashMap<>();
        wanted.forEach((key, value) -> {
            if (!value.equals(entries.get(key))) {
                puts.put(key, value);
            }
        });
        List<Key> removed =
                entries.keySet().stream().filter(it -> !wanted.containsKey(it)).toList();
        if (version == StateVersion.LEFT || (puts.isEmpty() && removed.isEmpty())) {
            return Optional.empty();
        }
        OwnerDelta delta = new OwnerDelta(incarnation, version, version + 1, puts, removed);
        bytes = OwnerEntries.bytes(wanted);
        entries = wanted;
        version++;
        deltas.addLast(delta);
        if (deltas.size() > Limits.DELTAS) {
            deltas.removeFirst();
        }
        return Optional.of(delta);
    }

    /// Ends this incarnation: it has no entries and no further changes.
    public void leave() {
        entries = HashTreePMap.empty();
        bytes = 0;
        version = StateVersion.LEFT;
        deltas.clear();
    }

    /// All changes since the version that another peer holds, if they are still known.
    public Optional<OwnerDelta> since(StateVersion held) {
        if (held.incarnation() != incarnation
                || deltas.isEmpty()
                || held.version() < deltas.getFirst().base()
                || held.version() >= version) {
            return Optional.empty();
        }
        Set<Key> touched = new HashSet<>();
        for (OwnerDelta delta : deltas) {
            if (delta.version() > held.version()) {
                touched.addAll(delta.keys());
            }
        }
        Map<Key, Bytes> puts = new HashMap<>();
        List<Key> removed = new ArrayList<>();
        for (Key key : touched) {
            Bytes value = entries.get(key);
            if (value == null) {
                removed.add(key);
            } else {
                puts.put(key, value);
            }
        }
        return Optional.of(new OwnerDelta(incarnation, held.version(), version, puts, removed));
    }

    public Snapshot.OwnerView view(PeerId self) {
        return new Snapshot.OwnerView(
                self,
                stateVersion(),
                new Heartbeat(stateVersion().incarnation(), 1),
                stateVersion().isLeft() ? Snapshot.Phase.LEFT : Snapshot.Phase.LIVING,
                false,
                entries(),
                VerificationResult.NONE.checkResults(),
                entries.getOrDefault(Key.DESCRIPTION, Bytes.EMPTY));
    }
}
