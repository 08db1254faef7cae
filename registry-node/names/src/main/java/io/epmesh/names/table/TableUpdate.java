package io.epmesh.names.table;

import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Mapping;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodeMapping;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PeerHosts;
import io.epmesh.names.table.RankedEntry.Ref;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pcollections.PMap;
import org.pcollections.TreePSet;

/// Derives the [NameTable] of the next snapshot. It first collects the names that the changes can
/// affect, and then ranks the entries of each such name again. Used by one thread, once.
final class TableUpdate {
    private final NameTable before;
    private final Changes changes;

    /// The peers whose phase or description may have changed.
    private final Set<PeerId> reloaded;

    private final EntryDecoder now;

    /// The affected names, each with its mappings in the next snapshot.
    private final SortedMap<FullName, List<Mapping>> affected = new TreeMap<>();

    /// The registrations in the next snapshot, for the names where they may differ.
    private final Map<FullName, List<RankedEntry>> registered = new HashMap<>();

    TableUpdate(NameTable before, Snapshot newer, Changes changes, Set<PeerHosts.Host> absent) {
        this.before = before;
        this.changes = changes;
        this.reloaded = new HashSet<>(changes.owners());
        changes.entries()
                .forEach((owner, keys) -> {
                    if (keys.contains(PeerDescription.KEY)) {
                        reloaded.add(owner);
                    }
                });
        this.now = before.decoder().next(newer, reloaded, absent);
    }

    NameTable run() {
        touchedMappings().forEach(this::collectMapping);
        PMap<Ref, FullName> names = collectRegistrations();
        var mappings =
                new MappingIndex.Builder(before.mappingIndex(), before.peerHosts(), now.hosts());
        var entries = new EntryIndex.Builder(before.entryIndex(), now);
        List<FullName> touched = new ArrayList<>();
        List<FullName> changed = new ArrayList<>();
        List<FullName> removed = new ArrayList<>();
        for (Map.Entry<FullName, List<Mapping>> it : affected.entrySet()) {
            FullName name = it.getKey();
            List<DecodedMapping> mappedBefore = before.mappingIndex().decoded(name);
            List<DecodedMapping> mappedNow = DecodedMapping.of(name, it.getValue());
            if (mappedNow.size() < it.getValue().size()) {
                it.setValue(mappedNow.stream().map(DecodedMapping::stored).toList());
            }
            mappings.replace(mappedBefore, mappedNow);

            List<RankedEntry> was = before.ranked(name, () -> mappedBefore);
            List<RankedEntry> held = now.mapped(mappedNow);
            held.addAll(registered.containsKey(name) ? registered.get(name) : registrations(was));
            List<RankedEntry> is = RankedEntry.ranked(held, now);
            entries.replace(name, was, is);

            if (!RankedEntry.isAtMostAMapping(was) || !RankedEntry.isAtMostAMapping(is)) {
                touched.add(name);
            }
            if (!comparable(was).equals(comparable(is))) {
                changed.add(name);
                if (is.isEmpty()) {
                    removed.add(name);
                }
            }
        }
        return new NameTable(
                now,
                entries.build(names),
                mappings.build(affected),
                sortedPeers(),
                new NameTable.Difference(touched, changed, removed));
    }

    private static Optional<NodeEntry> comparable(List<RankedEntry> ranked) {
        return RankedEntry.answer(ranked).map(NodeEntry::forComparison);
    }

    /// The keys of the mappings whose entries may have changed. A key may occur twice.
    private Stream<Key> touchedMappings() {
        Stream<Key> others =
                now.hostsHere().equals(before.hostsHere())
                        ? before.mappingIndex()
                                .followers()
                                .of(reloaded, before.peerHosts(), now.hosts())
                        : before.snapshot().mappings().keySet().stream();
        return Stream.concat(changes.mappings().stream(), others)
                .filter(key -> key.kind() == NodeMapping.KIND);
    }

    private void collectMapping(Key key) {
        // The names of one host share its string, which saves memory and speeds up comparisons.
        NodeMapping.node(key)
                .map(name -> new FullName(name.name(), name.host().intern()))
                .ifPresent(name ->
                        affected.compute(
                                name,
                                (_, collected) ->
                                        withCurrent(
                                                key,
                                                collected != null
                                                        ? collected
                                                        : before.mappingIndex().stored(name))));
    }

    /// Replaces the mapping under `key` with the one in the next snapshot, if there is one.
    private List<Mapping> withCurrent(Key key, List<Mapping> stored) {
        List<Mapping> next = new ArrayList<>(stored);
        next.removeIf(it -> it.key().equals(key));
        Optional.ofNullable(now.snapshot().mappings().get(key)).ifPresent(next::add);
        return List.copyOf(next);
    }

    /// Returns the full name of each registration in the next snapshot.
    private PMap<Ref, FullName> collectRegistrations() {
        PMap<Ref, FullName> names = before.entryIndex().names();
        for (Ref ref : touchedRegistrations()) {
            FullName was = names.get(ref);
            if (was != null) {
                names = names.minus(ref);
                editRegistrations(was).removeIf(one -> one.ref().equals(ref));
            }
            Optional<RankedEntry> found = now.registered(ref);
            if (found.isPresent()) {
                names = names.plus(ref, found.get().entry().node());
                editRegistrations(found.get().entry().node()).add(found.get());
            }
        }
        return names;
    }

    private List<RankedEntry> editRegistrations(FullName name) {
        affected.computeIfAbsent(name, before.mappingIndex()::stored);
        return registered.computeIfAbsent(
                name,
                _ -> registrations(before.entryIndex().byName().getOrDefault(name, List.of())));
    }

    private static List<RankedEntry> registrations(List<RankedEntry> ranked) {
        List<RankedEntry> registrations = new ArrayList<>(ranked);
        registrations.removeIf(one -> one.ref().owner().isEmpty());
        return registrations;
    }

    /// The registrations whose entries may have changed.
    private Set<Ref> touchedRegistrations() {
        Set<Ref> touched = new HashSet<>();
        changes.entries()
                .forEach((owner, keys) -> keys.forEach(key -> touched.add(Ref.of(owner, key))));
        for (PeerId owner : reloaded) {
            for (Snapshot either : List.of(before.snapshot(), now.snapshot())) {
                OwnerView view = either.owners().get(owner);
                if (view != null) {
                    view.entries().keySet().forEach(key -> touched.add(Ref.of(owner, key)));
                }
            }
        }
        for (String host : namesOfChangedHosts()) {
            NameTable.on(host, before.entryIndex().byName())
                    .flatMap(it -> registrations(it.getValue()).stream())
                    .forEach(one -> touched.add(one.ref()));
        }
        return touched;
    }

    /// The host names that may now belong to other peers than before.
    private List<String> namesOfChangedHosts() {
        Stream<String> changed = before.peerHosts().changedNames(now.hosts(), reloaded);
        Set<PeerHosts.Host> wasAbsent = before.decoder().absent();
        Stream<String> absenceChanged =
                Stream.concat(wasAbsent.stream(), now.absent().stream())
                        .filter(it -> wasAbsent.contains(it) != now.absent().contains(it))
                        .flatMap(host -> host.names().stream());
        return Stream.concat(changed, absenceChanged).distinct().toList();
    }

    private TreePSet<PeerSortKey> sortedPeers() {
        TreePSet<PeerSortKey> peers = before.peers();
        Set<PeerId> owners = new HashSet<>(changes.owners());
        owners.addAll(changes.entries().keySet());
        for (PeerId owner : owners) {
            PeerSortKey was = PeerSortKey.of(owner, before.descriptions());
            PeerSortKey is = PeerSortKey.of(owner, now.descriptions());
            boolean isKnown = now.snapshot().owners().containsKey(owner);
            if (!isKnown || !was.equals(is)) {
                peers = peers.minus(was);
            }
            if (isKnown && !peers.contains(is)) {
                peers = peers.plus(is);
            }
        }
        return peers;
    }
}
