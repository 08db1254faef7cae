package io.epmesh.gossip.entries;

import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Mapping;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.OwnerView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pcollections.PMap;

/// Collects what has changed since the last snapshot. Owned by the gossip thread.
public final class Publisher {
    private final PeerId self;
    private final Map<PeerId, Set<Key>> entries = new HashMap<>();
    private final Set<PeerId> owners = new HashSet<>();
    private final Set<Key> mappings = new HashSet<>();
    private PMap<PeerId, OwnerView> views;
    private boolean areAllMappingsNew;

    /// @param views owners that are known already
    Publisher(PeerId self, PMap<PeerId, OwnerView> views) {
        this.self = self;
        this.views = views;
    }

    public void entriesChanged(OwnerView view, Set<Key> keys) {
        views = views.plus(view.id(), view);
        entries.computeIfAbsent(view.id(), _ -> new HashSet<>()).addAll(keys);
    }

    public void ownerChanged(OwnerView view) {
        views = views.plus(view.id(), view);
        owners.add(view.id());
    }

    void ownerDropped(PeerId id) {
        OwnerView last = views.get(id);
        if (last != null) {
            entriesChanged(last, last.entries().keySet());
            views = views.minus(id);
            owners.add(id);
        }
    }

    /// The set to which callers add the keys of changed mappings.
    public Set<Key> mappingsChanged() {
        return mappings;
    }

    /// Makes the next publication list all mappings as changed, as the first one must.
    public void allMappingsAreNew() {
        areAllMappingsNew = true;
    }

    public Optional<Publication> publish(PMap<Key, Mapping> byKey) {
        Set<Key> keys = areAllMappingsNew ? byKey.keySet() : Set.copyOf(mappings);
        Changes changes = new Changes(Map.copyOf(entries), Set.copyOf(owners), keys);
        if (changes.isEmpty()) {
            return Optional.empty();
        }
        entries.clear();
        owners.clear();
        mappings.clear();
        areAllMappingsNew = false;
        return Optional.of(new Publication(new Snapshot(self, views, byKey), changes));
    }
}
