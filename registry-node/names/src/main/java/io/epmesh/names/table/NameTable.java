package io.epmesh.names.table;

import io.epmesh.base.network.Addresses;
import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.names.FullName;
import io.epmesh.names.Hosts;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodeEntry.HostIs;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PeerHosts;
import io.epmesh.names.PublishedNode;
import io.epmesh.names.PublishedNode.Flag;
import io.epmesh.names.table.RankedEntry.Ref;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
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
/// `--override` wins on all hosts except the node's own. A registration with the name of another
/// host never wins, see [NameOwnership]. A [TableUpdate] derives the next table.
public final class NameTable {
    private final EntryDecoder entries;

    /// This peer's id as entries carry it. Cached, since each lookup of a full name compares it.
    private final Optional<String> selfId;

    private final EntryIndex index;
    private final MappingIndex mappings;
    private final TreePSet<PeerSortKey> peers;
    private final Difference difference;

    /// How a table differs from the previous one; see [#touched], [#changed] and [#removed].
    record Difference(List<FullName> touched, List<FullName> changed, List<FullName> removed) {
        Difference {
            touched = Collections.unmodifiableList(touched);
            changed = Collections.unmodifiableList(changed);
            removed = Collections.unmodifiableList(removed);
        }
    }

    NameTable(
            EntryDecoder entries,
            EntryIndex index,
            MappingIndex mappings,
            TreePSet<PeerSortKey> peers,
            Difference difference) {
        this.entries = entries;
        this.selfId = Optional.of(entries.self().toString());
        this.index = index;
        this.mappings = mappings;
        this.peers = peers;
        this.difference = difference;
    }

    /// {@return an empty table}
    public static NameTable empty(PeerId self) {
        return new NameTable(
                EntryDecoder.empty(self),
                EntryIndex.EMPTY,
                MappingIndex.EMPTY,
                TreePSet.<PeerSortKey>empty(),
                new Difference(List.of(), List.of(), List.of()));
    }

    /// The table of the next snapshot.
    ///
    /// @param changes how it differs from this table's
    /// @param absent the hosts that this peer remembers, and the snapshot lacks; they keep their
    ///   names
    public NameTable next(Snapshot newer, Changes changes, Set<PeerHosts.Host> absent) {
        return new TableUpdate(this, newer, changes, absent).run();
    }

    EntryIndex entryIndex() {
        return index;
    }

    MappingIndex mappingIndex() {
        return mappings;
    }

    /// The entries of a name, winner first.
    private List<RankedEntry> ranked(FullName name) {
        return ranked(name, () -> mappings.decoded(name));
    }

    /// @param mapped gives the mappings of the name
    List<RankedEntry> ranked(FullName name, Supplier<List<DecodedMapping>> mapped) {
        List<RankedEntry> held = index.byName().get(name);
        return held != null ? held : entries.mapped(mapped.get());
    }

    /// The part of an index that has the names with one host part.
    static <V> Stream<Map.Entry<FullName, V>> on(String host, TreePMap<FullName, V> byName) {
        // "!" sorts before the host's other names.
        return FullName.read("!@" + host)
                .map(first -> byName.tailMap(first, true).entrySet().stream())
                .orElseGet(Stream::empty)
                .takeWhile(it -> it.getKey().host().equals(host));
    }

    EntryDecoder decoder() {
        return entries;
    }

    /// Whether a node of this peer has a name that belongs to another host. The table need not have
    /// the node's entry yet.
    boolean isForeign(NodeEntry own) {
        Ref ref = Ref.of(entries.self(), PublishedNode.key(own.node().name()));
        return new NameOwnership(ranked(own.node()), entries)
                .isForeign(new RankedEntry(ref, own, false, false));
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
        Optional<NodeEntry> winner = winner(node);
        return winner.isPresent()
                ? winner
                : lookupAssumed(node.name(), peer -> isHostOf(node.host(), peer));
    }

    /// The registration of a short name on any host, if its host part is only assumed.
    ///
    /// @return the winner if there are several
    public Optional<NodeEntry> lookupAssumed(String name) {
        return lookupAssumed(name, _ -> true);
    }

    private Optional<NodeEntry> lookupAssumed(
            String name, Predicate<Map.Entry<PeerId, PeerDescription>> wanted) {
        Key key = PublishedNode.key(name);
        return entries.descriptions().entrySet().stream()
                .filter(wanted)
                .flatMap(peer -> entryAt(Ref.of(peer.getKey(), key)).stream())
                .filter(one -> one.entry().hostIs() == HostIs.ASSUMED)
                .min(RankedEntry.WINNER_FIRST)
                .map(RankedEntry::entry);
    }

    /// Finds a registration at a live peer whose host part is still assumed, provided that the peer
    /// can still probe the node for its full name.
    public Optional<PublishedNode> awaitingProbe(PeerId peer, String name) {
        return registration(peer, name)
                .filter(_ -> isLiving(peer))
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
        return entries.published(peer, PublishedNode.key(name));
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
        return hostsHere().stream()
                .flatMap(host -> FullName.read(name + "@" + host).stream())
                .flatMap(node -> mapping(ranked(node)).stream())
                .toList();
    }

    /// The names whose entries may differ from the previous table, except those that have only a
    /// mapping in both.
    List<FullName> touched() {
        return difference.touched();
    }

    /// {@return the entries with exactly this name, the winner first} If a mapping and a
    /// registration describe the same node, only the one that lookups return is listed.
    public List<NodeEntry> entries(FullName name) {
        return listed(name).map(RankedEntry::entry).toList();
    }

    private Stream<RankedEntry> listed(FullName name) {
        return ranked(name).stream().filter(one -> !one.shadowed());
    }

    /// {@return whether a mapping gives an address of this node explicitly}
    public boolean isMappedByAddress(NodeEntry node) {
        return mapping(ranked(node.node()))
                .filter(it -> it.hasExplicitHost() && node.isReachableAt(it.address()))
                .isPresent();
    }

    /// {@return all registrations with exactly this name, including any that [#entries] omits}
    public List<NodeEntry> registrations(FullName name) {
        return index.byName().getOrDefault(name, List.of()).stream()
                .map(RankedEntry::entry)
                .filter(entry -> entry.peer().isPresent())
                .toList();
    }

    /// {@return the registrations whose nodes report a state, sorted by name} This visits no
    /// mapping.
    public Stream<NodeEntry> clusterNodes() {
        return registrations().filter(entry -> entry.cluster().isPresent());
    }

    /// {@return all registrations, sorted by name} This visits no mapping.
    public Stream<NodeEntry> registrations() {
        return index.byName().keySet().stream().flatMap(name -> registrations(name).stream());
    }

    /// Counts what `epmesh status` shows. This visits only the mappings that may be in conflict.
    public MeshTotals totals() {
        List<NodeEntry> entries =
                index.byName().keySet().stream().flatMap(it -> entries(it).stream()).toList();
        return new MeshTotals(
                entries.stream().filter(it -> it.peer().isPresent()).count(),
                entries.stream().filter(it -> it.conflicting() && it.winner()).count(),
                mappings.count(),
                conflictingMappings().count());
    }

    /// {@return the mappings with concurrent writes that differ}
    private Stream<MappingEntry> conflictingMappings() {
        return mappings.concurrent().stream()
                .flatMap(it -> Stream.ofNullable(snapshot().mappings().get(it)))
                .flatMap(it -> MappingEntry.of(it, peerHosts()).stream())
                .filter(it -> !it.conflicts().isEmpty());
    }

    /// {@return the mappings that have a conflict or are among the newest, sorted by name} This
    /// decodes no others.
    public List<MappingEntry> notableMappings(int newest) {
        return Stream.concat(
                        conflictingMappings().map(MappingEntry::node),
                        mappings.newest(newest).stream())
                .sorted()
                .distinct()
                .flatMap(it -> mappingsOf(it).values().stream())
                .toList();
    }

    /// {@return for each local node that a mapping overrides, the port that other hosts are given}
    public Map<FullName, Integer> overriddenHere() {
        return index.overridden();
    }

    /// {@return names whose [#winner] differs from the previous table} Rewriting an identical
    /// mapping does not count as a change.
    public List<FullName> changed() {
        return difference.changed();
    }

    /// {@return those of the [#changed] names that have no entry any more}
    public List<FullName> removed() {
        return difference.removed();
    }

    /// {@return the winner among the entries with exactly this name}
    public Optional<NodeEntry> winner(FullName name) {
        return RankedEntry.answer(ranked(name));
    }

    /// {@return all entries in the order of their names, including those that do not win}
    public List<NodeEntry> entries() {
        return names().stream().flatMap(it -> ranked(it).stream()).map(RankedEntry::entry).toList();
    }

    /// {@return the winning entries of a host's nodes, in the order of their names}
    ///
    /// @param host host part of their names
    public Stream<NodeEntry> winnersOf(String host) {
        return Stream.concat(on(host, index.byName()), on(host, mappings.byName()))
                .map(Map.Entry::getKey)
                .sorted()
                .distinct()
                .flatMap(name -> winner(name).stream());
    }

    /// {@return whether any entry, winning or not, has this host part}
    public boolean hasNameOn(String host) {
        return Stream.concat(on(host, index.byName()), on(host, mappings.byName()))
                .anyMatch(it -> !ranked(it.getKey()).isEmpty());
    }

    /// {@return those of [#winnersOf] that are registrations} This does not visit the mappings.
    public Stream<NodeEntry> registeredOn(String host) {
        return on(host, index.byName())
                .flatMap(it -> RankedEntry.answer(it.getValue()).stream())
                .filter(it -> it.peer().isPresent());
    }

    /// {@return all mappings with this host part, sorted by name, whether or not they win}
    public Stream<NodeEntry> mappingsOn(String host) {
        return on(host, mappings.byName())
                .map(it -> ranked(it.getKey(), () -> DecodedMapping.of(it.getKey(), it.getValue())))
                .flatMap(ranked -> mapping(ranked).stream());
    }

    /// Counts the names. This visits only the names that may be in conflict.
    public NameCounts counts() {
        Stream<FullName> ofEntries =
                index.contested().stream()
                        .filter(it -> winner(it).filter(NodeEntry::conflicting).isPresent());
        Stream<FullName> ofWrites = conflictingMappings().map(MappingEntry::node);
        int conflicts = (int) Stream.concat(ofEntries, ofWrites).distinct().count();
        return new NameCounts(index.winners(), conflicts);
    }

    /// {@return all names that have an entry, in order}
    public List<FullName> names() {
        Stream<FullName> mapped =
                mappings().stream().filter(it -> !it.hasLoopbackHost() || !ranked(it).isEmpty());
        return Stream.concat(index.byName().keySet().stream(), mapped).sorted().distinct().toList();
    }

    /// The next names in order. They include the `localhost` names that only other hosts have
    /// mapped, which have no entry.
    ///
    /// @param last empty to begin with the first name
    List<FullName> namesAfter(Optional<FullName> last, int max) {
        List<FullName> mapped = firstAfter(last, max, mappings());
        List<FullName> ranked = firstAfter(last, max, index.byName().keySet());
        // Most names of a large mesh are mappings, which need no sorting between two others.
        if (ranked.isEmpty()
                || (mapped.size() == max && mapped.getLast().compareTo(ranked.getFirst()) < 0)) {
            return mapped;
        }
        return Stream.concat(mapped.stream(), ranked.stream())
                .sorted()
                .distinct()
                .limit(max)
                .toList();
    }

    private static List<FullName> firstAfter(
            Optional<FullName> last, int max, NavigableSet<FullName> all) {
        List<FullName> first = new ArrayList<>(max);
        Iterator<FullName> rest = last.map(it -> all.tailSet(it, false)).orElse(all).iterator();
        while (first.size() < max && rest.hasNext()) {
            first.add(rest.next());
        }
        return first;
    }

    /// {@return the names that have an entry of this host, in order}
    public NavigableSet<FullName> namesHere() {
        return index.here();
    }

    /// Lists the local entries with exactly this name: this peer's registration, and a mapping if
    /// the host part is one of this host's names.
    public List<NodeEntry> entriesHere(FullName name) {
        return listed(name).filter(entries::isHere).map(RankedEntry::entry).toList();
    }

    /// {@return all of this host's entries, in the order of their names}
    public List<NodeEntry> entriesHere() {
        return index.here().stream().flatMap(name -> entriesHere(name).stream()).toList();
    }

    /// {@return the names of all mappings, in order}
    public NavigableSet<FullName> mappings() {
        return mappings.byName().keySet();
    }

    /// Returns the mappings for a name, indexed by key. There is at most one, except that a
    /// `localhost` name may have one for each host.
    public Map<Key, MappingEntry> mappingsOf(FullName name) {
        Map<Key, MappingEntry> found = new TreeMap<>();
        for (DecodedMapping one : mappings.decoded(name)) {
            found.put(one.stored().key(), MappingEntry.of(one.stored(), one.value(), peerHosts()));
        }
        return found;
    }

    /// {@return the wanted names that have a member's mapping}
    public Stream<FullName> members(Predicate<FullName> wanted) {
        return (mappings.addresses().isEmpty() ? Stream.<FullName>empty() : mappings().stream())
                .filter(wanted)
                .filter(name ->
                        mappings.decoded(name).stream().anyMatch(it -> it.value().member()));
    }

    public MappedAddresses mappedAddresses() {
        return mappings.addresses();
    }

    /// {@return all peers, in the order of their hosts}
    public TreePSet<PeerSortKey> peers() {
        return peers;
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
                .anyMatch(it -> it.target().follows().isPresent());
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
        return Hosts.isLoopback(host)
                ? peer.getKey().equals(entries.self())
                : peer.getValue().hosts().contains(host);
    }

    private Optional<RankedEntry> entryAt(Ref ref) {
        FullName name = index.names().get(ref);
        return name == null
                ? Optional.empty()
                : ranked(name).stream().filter(one -> one.ref().equals(ref)).findFirst();
    }

    private static Optional<NodeEntry> mapping(List<RankedEntry> ranked) {
        for (RankedEntry one : ranked) {
            if (one.ref().owner().isEmpty()) {
                return Optional.of(one.entry());
            }
        }
        return Optional.empty();
    }
}
