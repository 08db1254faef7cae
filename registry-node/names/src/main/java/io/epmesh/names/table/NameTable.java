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
import java.util.Comparator;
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
/// `--override` wins on all hosts except the node's own. A registration with the name of another
/// host never wins, see [NameOwnership]. [#next] decodes only what a change affects.
public final class NameTable {
    private final EntryDecoder entries;

    /// This peer's id as entries carry it. Cached, since each lookup of a full name compares it.
    private final Optional<String> selfId;

    /// Invariant: maps the reference of each registration to its full name. A mapping's key has its
    /// name.
    private final PMap<Ref, FullName> names;

    /// The entries for each full name, winner first. Invariant: the registrations are exactly those
    /// in `names`, and no list is empty.
    private final TreePMap<FullName, List<RankedEntry>> byName;

    private final Here here;

    private final Listings listings;

    private final Totals totals;

    /// The names that have or had a registration or several entries, and whose entries may differ
    /// from the previous table.
    private final List<FullName> touched;

    /// The names whose winner differs from the previous table.
    private final List<FullName> changed;

    /// What [#counts] needs.
    ///
    /// @param contested the names with more than one entry, shadowed ones included
    private record Totals(Map<NameCounts.Kind, Integer> winners, TreePSet<FullName> contested) {}

    /// The part of the table that concerns this host.
    ///
    /// @param names the names that have an entry on this host, see [NameTable#isHere]
    /// @param overridden for each local registration that a mapping overrides, the mapping's port
    private record Here(TreePSet<FullName> names, PMap<FullName, Integer> overridden) {
        Here with(FullName name, List<RankedEntry> ranked, EntryDecoder now) {
            boolean isLocal = false;
            PMap<FullName, Integer> ports = overridden.minus(name);
            for (RankedEntry one : ranked.reversed()) {
                isLocal |= isHere(one, now);
                if (one.override() && one.shadowed()) {
                    ports = ports.plus(name, one.entry().port());
                }
            }
            return new Here(isLocal ? names.plus(name) : names.minus(name), ports);
        }
    }

    private NameTable(
            EntryDecoder entries,
            PMap<Ref, FullName> names,
            TreePMap<FullName, List<RankedEntry>> byName,
            Here here,
            Listings listings,
            Totals totals,
            List<FullName> touched,
            List<FullName> changed) {
        this.entries = entries;
        this.selfId = Optional.of(entries.self().toString());
        this.names = names;
        this.byName = byName;
        this.here = here;
        this.listings = listings;
        this.totals = totals;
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
                new Totals(Map.of(), TreePSet.empty()),
                List.of(),
                List.of());
    }

    /// The table of the next snapshot, if no peer is restarting.
    ///
    /// @param changes how it differs from this table's
    public NameTable next(Snapshot newer, Changes changes) {
        return next(newer, changes, Set.of());
    }

    /// The table of the next snapshot.
    ///
    /// @param changes how it differs from this table's
    /// @param restarting the hosts whose peers may only be restarting; they keep their names
    public NameTable next(Snapshot newer, Changes changes, Set<PeerHosts.Host> restarting) {
        Set<PeerId> reloaded = new HashSet<>(changes.owners());
        changes.entries()
                .forEach((owner, keys) -> {
                    if (keys.contains(PeerDescription.KEY)) {
                        reloaded.add(owner);
                    }
                });
        EntryDecoder now = entries.next(newer, reloaded, restarting);
        IndexEdit<RankedEntry> edit = new IndexEdit<>(byName);
        List<MappingUpdate> updates = mappingUpdates(now, changes, reloaded);
        for (MappingUpdate update : updates) {
            Ref ref = Ref.ofMapping(update.key());
            List<RankedEntry> held = edit.edit(update.name());
            held.removeIf(one -> one.ref().equals(ref));
            now.mapped(ref, update).ifPresent(held::add);
        }
        PMap<Ref, FullName> newNames = names;
        for (Ref ref : touchedRegistrations(now, changes, reloaded)) {
            FullName was = newNames.get(ref);
            if (was != null) {
                newNames = newNames.minus(ref);
                edit.edit(was).removeIf(one -> one.ref().equals(ref));
            }
            Optional<RankedEntry> found = now.registered(ref);
            if (found.isPresent()) {
                newNames = newNames.plus(ref, found.get().entry().node());
                edit.edit(found.get().entry().node()).add(found.get());
            }
        }
        return edited(now, newNames, edit, listings.next(entries, now, changes, updates));
    }

    /// Ranks the entries of the edited names, and updates what is derived from the ranks.
    private NameTable edited(
            EntryDecoder now,
            PMap<Ref, FullName> newNames,
            IndexEdit<RankedEntry> edit,
            Listings newListings) {
        TreePMap<FullName, List<RankedEntry>> after = edit.apply(it -> RankedEntry.ranked(it, now));
        Here newHere = here;
        TreePSet<FullName> contested = totals.contested();
        List<FullName> newTouched = new ArrayList<>();
        List<FullName> differ = new ArrayList<>();
        for (Map.Entry<FullName, IndexEdit.Change<RankedEntry>> it : edit.changes().entrySet()) {
            FullName name = it.getKey();
            List<RankedEntry> was = it.getValue().before;
            List<RankedEntry> is = it.getValue().after;
            newHere = newHere.with(name, is, now);
            if (!RankedEntry.isAtMostAMapping(was) || !RankedEntry.isAtMostAMapping(is)) {
                newTouched.add(name);
                contested = is.size() > 1 ? contested.plus(name) : contested.minus(name);
            }
            if (!comparable(was).equals(comparable(is))) {
                differ.add(name);
            }
        }
        var winners = NameCounts.after(totals.winners(), edit.changes().values());
        return new NameTable(
                now,
                newNames,
                after,
                newHere,
                newListings,
                new Totals(winners, contested),
                Collections.unmodifiableList(newTouched),
                Collections.unmodifiableList(differ));
    }

    private static Optional<NodeEntry> comparable(List<RankedEntry> ranked) {
        return RankedEntry.answer(ranked).map(NodeEntry::forComparison);
    }

    /// Whether an entry is a registration of this peer, or a mapping for one of this host's names.
    private static boolean isHere(RankedEntry one, EntryDecoder now) {
        return one.ref().owner().isPresent()
                ? one.ref().owner().get().equals(now.self())
                : now.hostsHere().contains(one.entry().node().host());
    }

    EntryDecoder decoder() {
        return entries;
    }

    /// Whether a node of this peer has a name that belongs to another host. The table need not have
    /// the node's entry yet.
    boolean isForeign(NodeEntry own) {
        Ref ref = Ref.of(entries.self(), PublishedNode.key(own.node().name()));
        return new NameOwnership(byName.getOrDefault(own.node(), List.of()), entries)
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
        if (winner.isPresent()) {
            return winner;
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
        return hostsHere().stream()
                .flatMap(host -> FullName.read(name + "@" + host).flatMap(this::mapping).stream())
                .toList();
    }

    /// The names whose entries may differ from the previous table, except those that have only a
    /// mapping in both.
    List<FullName> touched() {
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
        return RankedEntry.answer(byName.getOrDefault(name, List.of()));
    }

    /// {@return all entries in the order of their names, including those that do not win}
    public List<NodeEntry> entries() {
        return byName.values().stream().flatMap(List::stream).map(RankedEntry::entry).toList();
    }

    /// {@return the winning entries of a host's nodes, in the order of their names}
    ///
    /// @param host host part of their names
    public Stream<NodeEntry> winnersOf(String host) {
        return rankedOn(host).flatMap(ranked -> RankedEntry.answer(ranked).stream());
    }

    private Stream<List<RankedEntry>> rankedOn(String host) {
        // "!" sorts before the host's other names.
        return FullName.read("!@" + host)
                .map(first -> byName.tailMap(first, true).values().stream())
                .orElseGet(Stream::empty)
                .takeWhile(ranked -> ranked.getFirst().entry().node().host().equals(host));
    }

    /// {@return all mappings with this host part, sorted by name, whether or not they win}
    public Stream<NodeEntry> mappingsOn(String host) {
        return mappings().tailSet(new FullName("!", host), true).stream()
                .takeWhile(name -> name.host().equals(host))
                .flatMap(name -> mapping(name).stream());
    }

    /// Counts the names. This visits only the names that may be in conflict.
    public NameCounts counts() {
        Stream<FullName> ofEntries =
                totals.contested().stream()
                        .filter(it -> winner(it).filter(NodeEntry::conflicting).isPresent());
        Stream<FullName> ofWrites =
                listings.concurrent().stream()
                        .flatMap(it -> Stream.ofNullable(snapshot().mappings().get(it)))
                        .flatMap(it -> MappingEntry.of(it, peerHosts()).stream())
                        .filter(it -> !it.conflicts().isEmpty())
                        .map(MappingEntry::node);
        int conflicts = (int) Stream.concat(ofEntries, ofWrites).distinct().count();
        return new NameCounts(totals.winners(), conflicts);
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
        return listings.mappings().keySet();
    }

    /// Returns the mappings for a name, indexed by key. There is at most one, except that a
    /// `localhost` name may have one for each host.
    public Map<Key, MappingEntry> mappingsOf(FullName name) {
        Map<Key, MappingEntry> found = new TreeMap<>();
        for (Key key : listings.mappings().getOrDefault(name, List.of())) {
            Optional.ofNullable(snapshot().mappings().get(key))
                    .flatMap(mapping -> MappingEntry.of(mapping, peerHosts()))
                    .ifPresent(mapping -> found.put(key, mapping));
        }
        return found;
    }

    public MappedAddresses mappedAddresses() {
        return listings.addresses();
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

    private Optional<NodeEntry> mapping(FullName node) {
        for (RankedEntry one : byName.getOrDefault(node, List.of())) {
            if (one.ref().owner().isEmpty()) {
                return Optional.of(one.entry());
            }
        }
        return Optional.empty();
    }

    /// The mappings whose entries may have changed, in the order of their names.
    private List<MappingUpdate> mappingUpdates(
            EntryDecoder now, Changes changes, Set<PeerId> reloaded) {
        Stream<Key> others =
                now.hostsHere().equals(hostsHere())
                        ? listings.followers().of(reloaded, peerHosts(), now.hosts())
                        : snapshot().mappings().keySet().stream();
        List<MappingUpdate> updates = new ArrayList<>();
        Stream.concat(
                        changes.mappings().stream(),
                        others.filter(it -> !changes.mappings().contains(it)))
                .forEach(it ->
                        MappingUpdate.of(it, snapshot(), now.snapshot()).ifPresent(updates::add));
        updates.sort(Comparator.comparing(MappingUpdate::name));
        return updates;
    }

    /// The registrations whose entries may have changed.
    private Set<Ref> touchedRegistrations(EntryDecoder now, Changes changes, Set<PeerId> reloaded) {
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
        for (String host : namesOfChangedHosts(now, reloaded)) {
            rankedOn(host)
                    .flatMap(List::stream)
                    .map(RankedEntry::ref)
                    .filter(ref -> ref.owner().isPresent())
                    .forEach(touched::add);
        }
        return touched;
    }

    /// The host names that may now belong to other peers than before.
    private List<String> namesOfChangedHosts(EntryDecoder now, Set<PeerId> reloaded) {
        Stream<PeerHosts.Host> changed =
                reloaded.stream()
                        .filter(id -> !peerHosts().ofPeer(id).equals(now.hosts().ofPeer(id)))
                        .flatMap(id -> Stream.of(peerHosts().ofPeer(id), now.hosts().ofPeer(id)))
                        .flatMap(Optional::stream);
        Stream<PeerHosts.Host> restartChanged =
                Stream.concat(entries.restarting().stream(), now.restarting().stream())
                        .filter(it ->
                                entries.restarting().contains(it) != now.restarting().contains(it));
        return Stream.concat(changed, restartChanged)
                .flatMap(host -> host.names().stream())
                .distinct()
                .toList();
    }
}
