package io.epmesh.names.table;

import io.epmesh.base.network.Addresses;
import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodeEntry.HostIs;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PeerHosts;
import io.epmesh.names.PublishedNode;
import io.epmesh.names.PublishedNode.Flag;
import io.epmesh.names.table.RankedEntry.Ref;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// An index by node name over one snapshot of the gossiped data. Immutable; any thread.
///
/// ```
/// gossiped, by Ref (owner and key)       byName: a lookup returns the first, the "winner"
/// h2 has registered db, port 4001  ─┬─►  db@h2: [registration 4001, mapping 9100]
/// a user has mapped db@h2 to 9100  ─┘
/// ```
///
/// All peers rank the same entries alike, see [RankedEntry#WINNER_FIRST]. But a mapping added with
/// `--override` wins on all hosts except the node's own. [#next] decodes only what a change
/// affects.
public final class NameTable {
    private final EntryDecoder entries;

    /// This peer's id as entries carry it. Cached, since each lookup of a full name compares it.
    private final Optional<String> selfId;

    /// Invariant: maps the reference of each entry to its full name.
    private final PMap<Ref, FullName> names;

    /// The entries for each full name, winner first. Invariant: these are exactly the entries in
    /// `names`, and no list is empty.
    private final TreePMap<FullName, List<RankedEntry>> byName;

    private final Here here;

    private final Listings listings;

    /// Names whose entries may differ from the previous table.
    private final Set<FullName> touched;

    /// The touched names whose winner differs.
    private final List<FullName> changed;

    /// The part of the table that concerns this host.
    ///
    /// @param names the names that have an entry on this host, see [NameTable#isHere]
    /// @param overridden for each local registration that a mapping overrides, the mapping's port
    private record Here(TreePSet<FullName> names, PMap<FullName, Integer> overridden) {
        Here with(FullName name, List<RankedEntry> ranked, EntryDecoder now) {
            Optional<Integer> port =
                    ranked.stream()
                            .filter(one -> one.override() && one.shadowed())
                            .map(one -> one.entry().port())
                            .findFirst();
            return new Here(
                    ranked.stream().anyMatch(one -> isHere(one, now))
                            ? names.plus(name)
                            : names.minus(name),
                    port.isPresent() ? overridden.plus(name, port.get()) : overridden.minus(name));
        }
    }

    private NameTable(
            EntryDecoder entries,
            PMap<Ref, FullName> names,
            TreePMap<FullName, List<RankedEntry>> byName,
            Here here,
            Listings listings,
            Set<FullName> touched,
            List<FullName> changed) {
        this.entries = entries;
        this.selfId = Optional.of(entries.self().toString());
        this.names = names;
        this.byName = byName;
        this.here = here;
        this.listings = listings;
        this.touched = touched;
        this.changed = changed;
    }

    /// {@return an empty table}
    public static NameTable empty(PeerId self) {
        return new NameTable(
                EntryDecoder.empty(self),
                HashTreePMap.<Ref, FullName>empty(),
                TreePMap.<FullName, List<RankedEntry>>empty(),
                new Here(TreePSet.empty(), HashTreePMap.empty()),
                Listings.EMPTY,
                Set.of(),
                List.of());
    }

    /// The table of the next snapshot.
    ///
    /// @param changes how it differs from this table's
    public NameTable next(Snapshot newer, Changes changes) {
        Set<PeerId> reloaded = new HashSet<>(changes.owners());
        changes.entries()
                .forEach((owner, keys) -> {
                    if (keys.contains(PeerDescription.KEY)) {
                        reloaded.add(owner);
                    }
                });
        EntryDecoder now = entries.next(newer, reloaded);
        PMap<Ref, FullName> newNames = names;
        TreePMap<FullName, List<RankedEntry>> newByName = byName;
        Set<FullName> affected = new HashSet<>();
        for (Ref ref : touched(now, changes, reloaded)) {
            FullName was = newNames.get(ref);
            if (was != null) {
                affected.add(was);
                newNames = newNames.minus(ref);
                newByName = without(newByName, was, ref, now);
            }
            Optional<RankedEntry> found = now.at(ref);
            if (found.isPresent()) {
                FullName name = found.get().entry().node();
                affected.add(name);
                newNames = newNames.plus(ref, name);
                newByName = with(newByName, found.get(), now);
            }
        }
        TreePMap<FullName, List<RankedEntry>> after = newByName;
        Here newHere = here;
        for (FullName name : affected) {
            newHere = newHere.with(name, after.getOrDefault(name, List.of()), now);
        }
        List<FullName> differ =
                affected.stream()
                        .filter(name ->
                                !winner(after, name)
                                        .map(NodeEntry::forComparison)
                                        .equals(winner(byName, name).map(NodeEntry::forComparison)))
                        .toList();
        return new NameTable(
                now,
                newNames,
                newByName,
                newHere,
                listings.next(entries, now, changes, newNames),
                affected,
                differ);
    }

    /// Whether an entry is a registration of this peer, or a mapping for one of this host's names.
    private static boolean isHere(RankedEntry one, EntryDecoder now) {
        return one.ref().owner().isPresent()
                ? one.ref().owner().get().equals(now.self())
                : now.hostsHere().contains(one.entry().node().host());
    }

    private static Optional<NodeEntry> winner(
            PMap<FullName, List<RankedEntry>> map, FullName name) {
        List<RankedEntry> ranked = map.get(name);
        return ranked == null ? Optional.empty() : Optional.of(ranked.getFirst().entry());
    }

    /// {@return the snapshot of this table}
    public Snapshot snapshot() {
        return entries.snapshot();
    }

    /// Finds the winning entry for a full name. A node whose host part is only assumed, because the
    /// node has not reported it, is also found under any other name of its host.
    ///
    /// @param node full name; `localhost` and 127.x mean this host
    public Optional<NodeEntry> lookup(FullName node) {
        List<RankedEntry> ranked = byName.get(node);
        if (ranked != null) {
            return Optional.of(ranked.getFirst().entry());
        }
        Key key = PublishedNode.key(node.name());
        return entries.descriptions().entrySet().stream()
                .filter(peer -> isHostOf(node.host(), peer))
                .flatMap(peer -> entryAt(Ref.of(peer.getKey(), key)).stream())
                .filter(one -> one.entry().hostIs() == HostIs.ASSUMED)
                .min(RankedEntry.WINNER_FIRST)
                .map(RankedEntry::entry);
    }

    /// The registration of a short name on any host, if its host part is only assumed.
    ///
    /// @return the winner if there are several
    public Optional<NodeEntry> lookupAssumed(String name) {
        Key key = PublishedNode.key(name);
        return entries.descriptions().keySet().stream()
                .flatMap(peer -> entryAt(Ref.of(peer, key)).stream())
                .filter(one -> one.entry().hostIs() == HostIs.ASSUMED)
                .min(RankedEntry.WINNER_FIRST)
                .map(RankedEntry::entry);
    }

    /// Finds a registration at a live peer whose host part is still assumed, provided that the peer
    /// can still probe the node for its full name.
    public Optional<PublishedNode> awaitingProbe(PeerId peer, String name) {
        Key key = PublishedNode.key(name);
        return Optional.ofNullable(snapshot().owners().get(peer))
                .filter(owner -> owner.phase() == Phase.LIVING)
                .map(owner -> owner.entries().get(key))
                .flatMap(value -> PublishedNode.decode(key, value))
                .filter(node ->
                        node.isHostAssumed() && !node.has(Flag.DECLINED) && node.port() != 0)
                .filter(node -> description(peer).filter(node::mayProbe).isPresent());
    }

    /// {@return the registration from which an entry was made; empty for a mapping}
    public Optional<PublishedNode> registration(NodeEntry entry) {
        return entry.peer()
                .map(PeerId::parse)
                .flatMap(peer ->
                        registration(peer, entry.node().toString())
                                .or(() -> registration(peer, entry.node().name())));
    }

    private Optional<PublishedNode> registration(PeerId peer, String name) {
        Key key = PublishedNode.key(name);
        return Optional.ofNullable(snapshot().owners().get(peer))
                .map(owner -> owner.entries().get(key))
                .flatMap(value -> PublishedNode.decode(key, value));
    }

    /// {@return the node that is registered under a short name at a peer}
    public Optional<NodeEntry> lookupAt(PeerId peer, String name) {
        return entryAt(Ref.of(peer, PublishedNode.key(name))).map(RankedEntry::entry);
    }

    /// Finds the entry for a short name on this host. A local registration wins, regardless of
    /// other peers' entries. Otherwise the result is a mapping whose host part is one of this
    /// host's names.
    public Optional<NodeEntry> lookupHere(String name) {
        return lookupAt(entries.self(), name).or(() -> mappingsHere(name).stream().findFirst());
    }

    /// The mappings of a short name for this host's names.
    ///
    /// @return in the order of this host's names
    public List<NodeEntry> mappingsHere(String name) {
        return hostsHere().stream().flatMap(host -> mapping(name, host).stream()).toList();
    }

    /// {@return names whose entries may differ from the previous table}
    Set<FullName> touched() {
        return touched;
    }

    /// {@return the entries with exactly this name, the winner first} If a mapping and a
    /// registration describe the same node, only the one that lookups return is listed.
    public List<NodeEntry> entries(FullName name) {
        return listed(name).map(RankedEntry::entry).toList();
    }

    private Stream<RankedEntry> listed(FullName name) {
        return byName.getOrDefault(name, List.of()).stream().filter(one -> !one.shadowed());
    }

    /// {@return all registrations with exactly this name, including any that [#entries] omits}
    List<NodeEntry> registrations(FullName name) {
        return byName.getOrDefault(name, List.of()).stream()
                .map(RankedEntry::entry)
                .filter(entry -> entry.peer().isPresent())
                .toList();
    }

    /// {@return for each local node that a mapping overrides, the port that other hosts are given}
    public Map<FullName, Integer> overriddenHere() {
        return here.overridden();
    }

    /// {@return names whose [#winner] differs from the previous table} Rewriting an identical
    /// mapping does not count as a change.
    public List<FullName> changed() {
        return changed;
    }

    /// {@return the winner among the entries with exactly this name}
    public Optional<NodeEntry> winner(FullName name) {
        return winner(byName, name);
    }

    /// {@return all entries in the order of their names, including those that do not win}
    public List<NodeEntry> entries() {
        return byName.values().stream().flatMap(List::stream).map(RankedEntry::entry).toList();
    }

    /// {@return the winning entries of a host's nodes, in the order of their names}
    ///
    /// @param host host part of their names
    public Stream<NodeEntry> winnersOf(String host) {
        FullName first = new FullName("!", host); // sorts before the host's other names
        return byName.tailMap(first, true).values().stream()
                .map(ranked -> ranked.getFirst().entry())
                .takeWhile(entry -> entry.node().host().equals(host));
    }

    /// {@return all mappings with this host part, sorted by name, whether or not they win}
    public Stream<NodeEntry> mappingsOn(String host) {
        return mappings().tailSet(new FullName("!", host), true).stream()
                .takeWhile(name -> name.host().equals(host))
                .flatMap(name -> mapping(name.name(), host).stream());
    }

    /// {@return all names that have an entry, in order}
    public NavigableSet<FullName> names() {
        return byName.keySet();
    }

    /// {@return the names that have an entry of this host, in order}
    public NavigableSet<FullName> namesHere() {
        return here.names();
    }

    /// Lists the local entries with exactly this name: this peer's registration, and a mapping if
    /// the host part is one of this host's names.
    public List<NodeEntry> entriesHere(FullName name) {
        return listed(name).filter(one -> isHere(one, entries)).map(RankedEntry::entry).toList();
    }

    /// {@return all of this host's entries, in the order of their names}
    public List<NodeEntry> entriesHere() {
        return here.names().stream().flatMap(name -> entriesHere(name).stream()).toList();
    }

    /// {@return the names of all mappings, in order}
    public NavigableSet<FullName> mappings() {
        return listings.mappings();
    }

    /// Returns the mappings for a name, indexed by key. There is at most one, except that a
    /// `localhost` name may have one for each host.
    public Map<Key, MappingEntry> mappingsOf(FullName name) {
        Map<Key, MappingEntry> found = new TreeMap<>();
        for (Key key : listings.keys(name)) {
            Optional.ofNullable(snapshot().mappings().get(key))
                    .flatMap(mapping -> MappingEntry.of(mapping, peerHosts()))
                    .ifPresent(mapping -> found.put(key, mapping));
        }
        return found;
    }

    /// {@return all peers, in the order of their hosts}
    public NavigableSet<PeerSortKey> peers() {
        return listings.peers();
    }

    /// {@return a peer's host names, or its last known names if it has left}
    public List<String> hostsOf(PeerId peer) {
        return Optional.ofNullable(snapshot().owners().get(peer))
                .flatMap(it -> description(peer).or(() -> PeerDescription.decode(it.description())))
                .map(PeerDescription::hosts)
                .orElse(List.of());
    }

    /// {@return the descriptions of all peers that have not left; the same map as in the previous
    /// table if nothing has changed}
    public PMap<PeerId, PeerDescription> descriptions() {
        return entries.descriptions();
    }

    /// {@return the hosts that have a peer; the same object as in the previous table if none has
    /// changed}
    public PeerHosts peerHosts() {
        return entries.hosts();
    }

    /// {@return a peer's description, if known}
    public Optional<PeerDescription> description(PeerId peer) {
        return Optional.ofNullable(entries.descriptions().get(peer));
    }

    /// The living peer on a host; if there are several, the one with the lowest id.
    ///
    /// @param host part of a full name
    /// @return its description
    public Optional<PeerDescription> peerOfHost(String host) {
        return peerOfHost(host, this::isLiving);
    }

    private Optional<PeerDescription> peerOfHost(String host, Predicate<PeerId> counts) {
        return entries.descriptions().entrySet().stream()
                .filter(peer -> isHostOf(host, peer))
                .filter(peer -> counts.test(peer.getKey()))
                .min(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue);
    }

    /// Lists all names and addresses of the host where a node runs; empty if the host has no peer.
    /// A dead peer counts too, because its nodes' connections can outlive it.
    public List<String> hostNamesOf(FullName node) {
        return registrations(node).stream()
                .findFirst()
                .flatMap(NodeEntry::peer)
                .flatMap(owner -> description(PeerId.parse(owner)))
                .or(() -> peerOfHost(node.host()))
                .or(() -> peerOfHost(node.host(), _ -> true))
                .map(PeerDescription::hosts)
                .orElse(List.of());
    }

    /// Returns an entry as a client on another host needs it. A peer that gossips only on loopback
    /// advertises a loopback address, which would lead that client to itself. A mapping that was
    /// given a loopback address keeps it, because it means each host's own loopback.
    ///
    /// @param asked the address of this host to which the client has connected
    public NodeEntry forRemoteClient(NodeEntry entry, InetAddress asked) {
        boolean meansThisHost =
                Addresses.parse(entry.address()).filter(InetAddress::isLoopbackAddress).isPresent()
                        && (entry.source() != NodeEntry.Source.MAPPING || followsAHost(entry));
        return meansThisHost ? entry.at(Addresses.text(asked).replaceFirst("%.*", "")) : entry;
    }

    private boolean followsAHost(NodeEntry mapping) {
        return mappingsOf(mapping.node()).values().stream()
                .anyMatch(it -> it.target().flatMap(MappingTarget::follows).isPresent());
    }

    /// {@return whether an entry is a registration of this peer}
    public boolean isOwn(NodeEntry entry) {
        return entry.peer().equals(selfId);
    }

    /// {@return this host's names, the canonical one first}
    public List<String> hostsHere() {
        return entries.hostsHere();
    }

    /// {@return whether a peer is alive}
    public boolean isLiving(PeerId peer) {
        OwnerView owner = snapshot().owners().get(peer);
        return owner != null && owner.phase() == Phase.LIVING;
    }

    private boolean isHostOf(String host, Map.Entry<PeerId, PeerDescription> peer) {
        return FullName.isLoopback(host)
                ? peer.getKey().equals(entries.self())
                : peer.getValue().hosts().contains(host);
    }

    private Optional<RankedEntry> entryAt(Ref ref) {
        FullName name = names.get(ref);
        return name == null
                ? Optional.empty()
                : byName.getOrDefault(name, List.of()).stream()
                        .filter(one -> one.ref().equals(ref))
                        .findFirst();
    }

    private Optional<NodeEntry> mapping(String name, String host) {
        return FullName.read(name + "@" + host).stream()
                .flatMap(node -> byName.getOrDefault(node, List.of()).stream())
                .map(RankedEntry::entry)
                .filter(entry -> entry.source() == NodeEntry.Source.MAPPING)
                .findFirst();
    }

    /// The references whose entries may have changed.
    private Set<Ref> touched(EntryDecoder now, Changes changes, Set<PeerId> reloaded) {
        Set<Ref> touched = new HashSet<>();
        changes.entries()
                .forEach((owner, keys) -> keys.forEach(key -> touched.add(Ref.of(owner, key))));
        for (PeerId owner : reloaded) {
            for (Snapshot either : List.of(snapshot(), now.snapshot())) {
                OwnerView view = either.owners().get(owner);
                if (view != null) {
                    view.entries().keySet().forEach(key -> touched.add(Ref.of(owner, key)));
                }
            }
        }
        changes.mappings().forEach(key -> touched.add(Ref.ofMapping(key)));
        listings.followers()
                .of(reloaded, peerHosts(), now.hosts())
                .forEach(key -> touched.add(Ref.ofMapping(key)));
        if (!now.hostsHere().equals(hostsHere())) {
            now.snapshot().mappings().keySet().forEach(key -> touched.add(Ref.ofMapping(key)));
        }
        return touched;
    }

    private static TreePMap<FullName, List<RankedEntry>> with(
            TreePMap<FullName, List<RankedEntry>> map, RankedEntry added, EntryDecoder now) {
        List<RankedEntry> ranked =
                new ArrayList<>(map.getOrDefault(added.entry().node(), List.of()));
        ranked.add(added);
        return map.plus(added.entry().node(), RankedEntry.ranked(ranked, now));
    }

    private static TreePMap<FullName, List<RankedEntry>> without(
            TreePMap<FullName, List<RankedEntry>> map, FullName name, Ref ref, EntryDecoder now) {
        List<RankedEntry> ranked = new ArrayList<>(map.getOrDefault(name, List.of()));
        ranked.removeIf(one -> one.ref().equals(ref));
        return ranked.isEmpty() ? map.minus(name) : map.plus(name, RankedEntry.ranked(ranked, now));
    }
}
