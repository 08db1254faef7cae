package io.epmesh.gossip.mappings;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.wire.Arrival;
import io.epmesh.gossip.wire.MappingWrite;
import io.epmesh.gossip.wire.Message.WriterState;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// This peer's current mappings, and received changes that are not in the journal yet. Owned by the
/// gossip thread.
public final class MappingReplica {
    private final Set<Key> changed;
    private final List<Bytes> unjournaled = new ArrayList<>();
    private Mappings mappings;

    /// @param changed receives the keys that change
    public MappingReplica(Mappings restored, Set<Key> changed) {
        this.mappings = restored;
        this.changed = changed;
    }

    public Mappings now() {
        return mappings;
    }

    /// Applies this peer's own writes, which are in the journal.
    public void apply(List<MappingWrite> durable) {
        mappings = mappings.apply(durable, changed::add);
    }

    /// Applies writes of other peers. Returns whether earlier writes are missing.
    public boolean take(List<MappingWrite> received) {
        Map<Arrival, List<MappingWrite>> outcomes = new EnumMap<>(Arrival.class);
        mappings =
                mappings.take(
                        received,
                        changed::add,
                        (write, arrival) ->
                                outcomes.computeIfAbsent(arrival, _ -> new ArrayList<>())
                                        .add(write));
        List<MappingWrite> applied = outcomes.getOrDefault(Arrival.APPLIED, List.of());
        if (!applied.isEmpty()) {
            unjournaled.add(Bytes.wrap(JournalCodec.writes(applied)));
        }
        return outcomes.containsKey(Arrival.GAP);
    }

    /// Merges another peer's state. Returns whether the mappings have changed.
    public boolean merge(List<WriterState> states) {
        long before = mappings.fingerprint();
        mappings = mappings.merge(states, changed::add);
        boolean hasChanged = mappings.fingerprint() != before;
        if (hasChanged) {
            unjournaled.add(Bytes.wrap(JournalCodec.states(states)));
        }
        return hasChanged;
    }

    /// Returns and clears the records that wait for the journal. They are in order of arrival,
    /// since a write may depend on a state that was merged before it.
    public List<Bytes> drainRemoteRecords() {
        List<Bytes> drained = List.copyOf(unjournaled);
        unjournaled.clear();
        return drained;
    }
}
