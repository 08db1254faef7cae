package io.epmesh.names;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Dot;
import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Mapping;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.WriterId;
import io.epmesh.names.PublishedNode.EpmdFields;
import io.epmesh.names.PublishedNode.Flag;
import io.epmesh.names.PublishedNode.NodeAddresses;
import io.epmesh.names.table.NameLookup;
import io.epmesh.names.table.NameTable;
import java.time.Instant;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// The replicated state of a mesh, as a test builds it, and the changes since it was last
/// published.
public final class MeshState {
    private PMap<PeerId, OwnerView> owners = HashTreePMap.empty();
    private PMap<Key, Mapping> mappings = HashTreePMap.empty();
    private final Map<PeerId, Set<Key>> entriesChanged = new HashMap<>();
    private final Set<PeerId> ownersChanged = new HashSet<>();
    private final Set<Key> mappingsChanged = new HashSet<>();
    private final Map<Integer, Long> incarnations = new HashMap<>();
    private long counter;

    /// Creates a mesh without peers.
    public MeshState() {}

    /// {@return the id of the test's peer with this number}
    ///
    /// @param number any but 0
    public static PeerId id(int number) {
        return new PeerId(number, 0x100 + number);
    }

    /// {@return a registration whose host part the node has confirmed}
    ///
    /// @param full its name
    /// @param port its port
    public static PublishedNode verified(String full, int port) {
        return verified(assumed(full, port), FullName.parse(full).host(), Optional.of(7L));
    }

    /// {@return a copy with the host part and creation that the node has reported}
    public static PublishedNode verified(PublishedNode node, String host, Optional<Long> creation) {
        Set<Flag> flags = EnumSet.of(Flag.HOST_VERIFIED);
        flags.addAll(node.flags());
        flags.removeAll(Set.of(Flag.CREATION_VERIFIED, Flag.DECLINED));
        creation.ifPresent(_ -> flags.add(Flag.CREATION_VERIFIED));
        return new PublishedNode(
                node.name(),
                host,
                node.addresses(),
                node.epmd(),
                creation.orElse(node.creation()),
                node.since(),
                flags);
    }

    /// {@return a copy for a node that is not at its peer's address}
    public static PublishedNode at(PublishedNode node, String address) {
        return new PublishedNode(
                node.name(),
                node.host(),
                new NodeAddresses(Optional.of(address), Optional.empty()),
                node.epmd(),
                node.creation(),
                node.since(),
                node.flags());
    }

    public static PublishedNode adopted(PublishedNode node) {
        return with(node, Flag.ADOPTED);
    }

    /// {@return a copy with one more flag}
    public static PublishedNode with(PublishedNode node, Flag flag) {
        Set<Flag> flags = EnumSet.of(flag);
        flags.addAll(node.flags());
        return new PublishedNode(
                node.name(),
                node.host(),
                node.addresses(),
                node.epmd(),
                node.creation(),
                node.since(),
                flags);
    }

    /// {@return a registration whose host part is assumed}
    ///
    /// @param full its name
    /// @param port its port
    public static PublishedNode assumed(String full, int port) {
        FullName node = FullName.parse(full);
        return since(node.name(), node.host(), port, 1_000);
    }

    public static PublishedNode since(String name, String host, int port, long millis) {
        return new PublishedNode(
                name,
                host,
                new NodeAddresses(Optional.empty(), Optional.empty()),
                new EpmdFields(port, 'M', NodeEntry.Protocol.MODERN, Bytes.EMPTY),
                5,
                Instant.ofEpochMilli(millis),
                Set.of());
    }

    /// Sets the description of a living peer.
    ///
    /// @param peer number
    /// @param address where its nodes can be reached
    /// @param hosts its host names
    public void describe(int peer, String address, String... hosts) {
        describe(
                peer,
                new PeerDescription(
                        4369, "1", address + ":4370", List.of(hosts), List.of(address)));
    }

    /// Sets the description of a living peer.
    ///
    /// @param peer number
    /// @param description the new one
    public void describe(int peer, PeerDescription description) {
        write(peer, PeerDescription.KEY, description.encode());
    }

    /// Adds or replaces a registration of a peer.
    ///
    /// @param peer number
    /// @param node the registration
    public void register(int peer, PublishedNode node) {
        write(peer, node.key(), node.encode());
    }

    /// Writes any bytes under any key of a peer.
    ///
    /// @param peer number
    /// @param key the key
    /// @param value the value
    public void write(int peer, Key key, Bytes value) {
        OwnerView view = owners.get(id(peer));
        if (view == null) {
            view = view(peer, Phase.LIVING, HashTreePMap.empty(), HashTreePMap.empty());
            ownersChanged.add(id(peer));
        }
        entries(peer, view, view.entries().plus(key, value), key);
    }

    /// Quarantines a peer, as if it had exceeded the limits.
    ///
    /// @param peer number
    public void quarantine(int peer) {
        OwnerView was = owner(peer);
        Set<Key> gone = entriesChanged.computeIfAbsent(id(peer), _ -> new HashSet<>());
        gone.addAll(was.entries().keySet());
        ownersChanged.add(id(peer));
        OwnerView empty = view(peer, was.phase(), HashTreePMap.empty(), HashTreePMap.empty());
        owners =
                owners.plus(
                        id(peer),
                        new OwnerView(
                                empty.id(),
                                empty.stateVersion(),
                                empty.heartbeat(),
                                empty.phase(),
                                true,
                                empty.entries(),
                                empty.checkResults(),
                                was.description()));
    }

    /// Forgets a peer that has left.
    ///
    /// @param peer number
    public void drop(int peer) {
        owners = owners.minus(id(peer));
        ownersChanged.add(id(peer));
    }

    /// Removes a registration.
    ///
    /// @param peer number
    /// @param name short name
    public void unregister(int peer, String name) {
        OwnerView view = owner(peer);
        Key key = PublishedNode.key(name);
        if (view.entries().containsKey(key)) {
            entries(peer, view, view.entries().minus(key), key);
        }
    }

    /// Moves a peer to a phase, and removes its entries if it leaves.
    ///
    /// @param peer number
    /// @param phase the new one
    public void phase(int peer, Phase phase) {
        OwnerView was = owner(peer);
        PMap<Key, Bytes> entries = phase == Phase.LEFT ? HashTreePMap.empty() : was.entries();
        owners = owners.plus(id(peer), view(peer, phase, entries, HashTreePMap.empty()));
        ownersChanged.add(id(peer));
    }

    /// Restarts a peer: its next heartbeats have a higher incarnation.
    ///
    /// @param peer the peer's number
    public void restart(int peer) {
        incarnations.merge(peer, 1L, Long::sum);
    }

    /// Sets the results of checking whether a peer's nodes are still running.
    ///
    /// @param peer the peer's number
    /// @param checkResults the check results, by short name
    public void setCheckResults(int peer, Map<String, EntryCheckResult> checkResults) {
        OwnerView was = owner(peer);
        PMap<Key, EntryCheckResult> byKey = HashTreePMap.empty();
        for (Map.Entry<String, EntryCheckResult> each : checkResults.entrySet()) {
            byKey = byKey.plus(PublishedNode.key(each.getKey()), each.getValue());
        }
        owners = owners.plus(id(peer), view(peer, was.phase(), was.entries(), byKey));
        ownersChanged.add(id(peer));
    }

    /// Adds a mapping, written by host h1.
    ///
    /// @param full node name
    /// @param address where it leads
    /// @param port distribution port
    public void map(String full, String address, int port) {
        map(full, address, port, "h1");
    }

    /// Adds a mapping.
    ///
    /// @param full node name
    /// @param address where it leads
    /// @param port distribution port
    /// @param writer the host where it was added
    public void map(String full, String address, int port, String writer) {
        map(full, new MappingValue(Optional.empty(), port, false, false), address, writer);
    }

    /// Adds the mapping of a member.
    public void mapMember(String full, String address, int port) {
        map(full, new MappingValue(Optional.empty(), port, false, true), address, "h1");
    }

    private void map(String full, MappingValue value, String address, String writer) {
        FullName node = FullName.parse(full);
        NodeMapping mapping = new NodeMapping(node, value, address, writer, Optional.empty());
        put(NodeMapping.key(node), mapping.encode());
    }

    /// Adds any bytes as a mapping.
    ///
    /// @param key the key
    /// @param value the value
    public void put(Key key, Bytes value) {
        Dot dot = new Dot(new WriterId(1, 1), ++counter);
        Mapping.Candidate put = new Mapping.Candidate(dot, 500 + counter, value);
        mappings = mappings.plus(key, new Mapping(key, List.of(put)));
        mappingsChanged.add(key);
    }

    /// Removes a mapping.
    ///
    /// @param full node name
    public void unmap(String full) {
        Key key = NodeMapping.key(FullName.parse(full));
        if (mappings.containsKey(key)) {
            mappings = mappings.minus(key);
            mappingsChanged.add(key);
        }
    }

    /// {@return the current state}
    ///
    /// @param self number of the peer that reads it
    public Snapshot snapshot(int self) {
        return new Snapshot(id(self), owners, mappings);
    }

    /// {@return the changes since the state was last published}
    public Changes changes() {
        return new Changes(
                Map.copyOf(entriesChanged), Set.copyOf(ownersChanged), Set.copyOf(mappingsChanged));
    }

    /// {@return the table of the state, updated from an older one}
    ///
    /// @param table the older one
    /// @param self number of the peer that reads it
    public NameTable publish(NameTable table, int self) {
        Changes changes = changes();
        entriesChanged.clear();
        ownersChanged.clear();
        mappingsChanged.clear();
        return table.next(snapshot(self), changes, Set.of());
    }

    /// {@return the table of the state, built from nothing}
    ///
    /// @param self number of the peer that reads it
    public NameTable table(int self) {
        Changes all = new Changes(Map.of(), owners.keySet(), mappings.keySet());
        return NameTable.empty(id(self)).next(snapshot(self), all, Set.of());
    }

    /// {@return the own nodes of a peer, as this state has them}
    ///
    /// @param self number of the peer
    public NameLookup.Own own(int self) {
        return (name, _) -> table(self).lookupHere(name);
    }

    private OwnerView owner(int peer) {
        OwnerView view = owners.get(id(peer));
        if (view == null) {
            throw new IllegalArgumentException("peer %d has not described itself".formatted(peer));
        }
        return view;
    }

    private void entries(int peer, OwnerView was, PMap<Key, Bytes> entries, Key changed) {
        owners = owners.plus(id(peer), view(peer, was.phase(), entries, was.checkResults()));
        entriesChanged.computeIfAbsent(id(peer), _ -> new HashSet<>()).add(changed);
    }

    private OwnerView view(
            int peer,
            Phase phase,
            PMap<Key, Bytes> entries,
            PMap<Key, EntryCheckResult> checkResults) {
        Bytes last = owners.containsKey(id(peer)) ? owner(peer).description() : Bytes.EMPTY;
        return new OwnerView(
                id(peer),
                new StateVersion(1, ++counter),
                new Heartbeat(1 + incarnations.getOrDefault(peer, 0L), 1),
                phase,
                false,
                entries,
                checkResults,
                entries.getOrDefault(Key.DESCRIPTION, last));
    }
}
