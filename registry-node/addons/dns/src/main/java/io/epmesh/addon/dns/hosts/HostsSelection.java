package io.epmesh.addon.dns.hosts;

import io.epmesh.addon.dns.hosts.HostsFile.Host;
import io.epmesh.api.config.HostAliases;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.ResolvConf;
import io.epmesh.core.local.PeerAddresses;
import io.epmesh.core.lookup.DomainNames;
import io.epmesh.core.lookup.HostLocation;
import io.epmesh.core.lookup.HostLocator;
import io.epmesh.core.lookup.HostNodes;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.ResolvedHost;
import io.epmesh.names.table.NameTable;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Chooses the lines of the hosts file from which Erlang nodes learn the mesh's host names. Nodes
/// read it before they ask the *system* (DNS and `/etc/hosts`), so it must only add to that.
///
/// ```
/// host   the system   the mesh                      line in the file
/// h1     10.0.0.1     a peer at 10.0.0.1            none, but see addBesides
/// h2     unknown      a peer at 10.0.0.2            10.0.0.2 h2
/// h3     unknown      a mapped node, without epmd   127.x.y.z h3, an alias that leads to this peer
/// h4     being asked  anything                      as in the previous file: h4 is "pending"
/// ```
///
/// Only `hosts.forward` has aliases. The file `hosts` has the mapped address instead, or no line.
///
/// Single use. It does no I/O: checks run in the background, and each has an [Answer].
public final class HostsSelection {
    /// Limits the size of the hosts file, because each node loads all of it into memory.
    static final int MAX_HOSTS = 10_000;

    /// The domain of names that exist only for reverse lookups. A line in a hosts file always
    /// defines the forward lookup too, so listing a host's real name would override the system's
    /// answer. Such a host is listed in this domain instead. That is enough for RabbitMQ, which
    /// uses only the first label of a reverse name.
    static final String REVERSE_NAMES = ".hosts." + DomainNames.MESH_ZONE;

    private static final Comparator<NodeEntry> BY_AGE =
            Comparator.comparing(NodeEntry::since).thenComparing(NodeEntry::node);

    /// What is known about the mesh and this host. Names are in lower case.
    ///
    /// @param nodes by host part
    /// @param isAbsent whether an address may belong to a peer that the table lacks
    /// @param absentNames the host names of peers that an earlier run knew, and the table lacks
    /// @param excluded names that never belong into the file
    /// @param aliases the names in `host-name` that this host would not have without that setting
    record Input(
            NameTable table,
            Map<String, HostNodes> nodes,
            Predicate<InetAddress> isAbsent,
            Set<String> absentNames,
            Set<String> excluded,
            Set<String> aliases,
            ResolvConf conf) {}

    /// The selected hosts file, and the state of its checks. All names are in lower case.
    ///
    /// @param forwardFile for nodes that have `epmesh env --forward`
    /// @param plainFile the same without aliases, for all other nodes
    /// @param resolved the hosts that the system resolves, with the addresses of its last answer
    /// @param answered the names for which the system has given an answer, even a negative one
    /// @param pending the names whose checks have not finished
    /// @param arePeersPending whether a pending name belongs to a peer or a registered node
    /// @param omitted how many hosts were left out because of the file's size limits
    public record Result(
            HostsFile forwardFile,
            HostsFile plainFile,
            HostsFile resolved,
            Set<String> answered,
            Set<String> pending,
            boolean arePeersPending,
            int omitted) {
        /// The initial result after a restart, made from the saved files.
        public static Result restored(HostsFile file, HostsFile resolved, Set<String> answered) {
            return new Result(
                    file, file.filter(it -> !it.hasAlias()), resolved, answered, Set.of(), true, 0);
        }

        /// The system's last answer for a host name.
        public ResolvedHost lookup(String host) {
            String key = DomainNames.lower(host);
            return new ResolvedHost(
                    Optional.of(resolved.addresses(key))
                            .filter(it -> !it.isEmpty() || answered.contains(key)));
        }
    }

    private final Input mesh;
    private final HostsFile before;
    private final Function<ResolverCheck, Optional<BackgroundChecks.Result>> checks;
    private final SystemAnswers system;
    private final MappedHosts mapped;

    private final Map<String, HostNodes> nodesByName = new HashMap<>();
    private final Map<String, List<PeerId>> peersByName = new HashMap<>();
    private final Map<String, Optional<HostLocation>> locations = new HashMap<>();
    private final Set<InetAddress> peerAddresses = new HashSet<>();
    private final Map<PeerId, List<String>> hostPartsByOwner = new HashMap<>();

    private final SequencedMap<String, Host> reverseNames = new LinkedHashMap<>();
    private final SequencedMap<String, Host> listed = new LinkedHashMap<>();
    private final SharedAddresses shared = new SharedAddresses();
    private final Set<String> seen = new HashSet<>();
    private final Set<String> pending = new HashSet<>();
    private int freeSlots = MAX_HOSTS;
    private int omitted;

    /// @param last the previous selection
    /// @param checks gives the result of a check, if it has one
    HostsSelection(
            Input mesh,
            Result last,
            Function<ResolverCheck, Optional<BackgroundChecks.Result>> checks,
            MappedHosts mapped) {
        this.mesh = mesh;
        this.before = last.forwardFile();
        this.checks = checks;
        this.system = new SystemAnswers(mesh.conf(), last, checks, this::networksOf);
        this.mapped = mapped;
    }

    /// The order matters, because the first to add a name decides its line, and a full file omits
    /// the last: peers, then absent peers, then mapped hosts.
    Result select() {
        index();
        mesh.table().peers().stream()
                .map(place -> place.id())
                .forEach(id -> mesh.table().description(id).ifPresent(it -> addPeer(id, it)));
        before.hosts().values().forEach(this::keepIfAbsent);
        boolean arePeersPending = !pending.isEmpty();
        mesh.nodes().values().stream()
                .filter(nodes -> !nodes.mapped().isEmpty())
                .map(nodes -> nodes.mapped().stream().max(BY_AGE).orElseThrow())
                .sorted(BY_AGE.reversed()) // newest first, so a full file omits old mappings
                .forEach(newest -> add(newest.node().host()));
        reverseNames.putAll(listed);
        HostsFile resolved = system.resolved(it -> !seen.contains(it.name()));
        HostsFile file = new HostsFile(reverseNames);
        return new Result(
                file,
                withoutAliases(file),
                resolved,
                system.answered(),
                pending,
                arePeersPending,
                omitted);
    }

    /// The default file. It has no aliases, because at any port but epmd's an alias leads to a
    /// service of this host.
    private HostsFile withoutAliases(HostsFile file) {
        SequencedMap<String, Host> hosts = new LinkedHashMap<>();
        file.hosts()
                .forEach((key, host) -> {
                    if (!host.hasAlias()) {
                        hosts.put(key, host);
                    } else {
                        mappedAddress(key)
                                .filter(it -> shared.hasRoom(key, List.of(it)))
                                .ifPresent(address -> {
                                    shared.add(key, address);
                                    HostsFile.add(hosts, host.name(), address);
                                });
                    }
                });
        return new HostsFile(hosts);
    }

    /// The address to which all mappings of a host lead, unless it belongs to a host with a peer.
    /// The mapped ports are then only forwarded, and the other ports belong to that host.
    private Optional<InetAddress> mappedAddress(String key) {
        List<String> addresses =
                locate(key).orElse(null) instanceof HostLocation.Mapped(List<NodeEntry> nodes)
                        ? nodes.stream().map(NodeEntry::address).distinct().toList()
                        : List.of();
        return addresses.stream()
                .filter(_ -> addresses.size() == 1)
                .flatMap(it -> Addresses.parseRemote(it).stream())
                .filter(it -> !it.isLoopbackAddress() && !peerAddresses.contains(it))
                .findFirst();
    }

    private void index() {
        mesh.nodes()
                .forEach((host, nodes) -> {
                    nodesByName.merge(DomainNames.lower(host), nodes, HostNodes::and);
                    nodes.registered().forEach(it -> group(hostPartsByOwner, it.owner(), host));
                });
        mesh.table()
                .descriptions()
                .forEach((id, peer) ->
                        peer.hosts().forEach(it -> group(peersByName, DomainNames.lower(it), id)));
        mesh.table().descriptions().values().stream()
                .map(PeerAddresses::of)
                .forEach(peerAddresses::addAll);
    }

    private static <K, V> void group(Map<K, List<V>> groups, K key, V value) {
        groups.computeIfAbsent(key, _ -> new ArrayList<>()).add(value);
    }

    /// Adds the names of a peer's host. Any added line changes the reverse lookup of its address.
    /// So if the system resolves the host's main name, its other names are listed only when nodes
    /// use them. This host's aliases in `host-name` are listed at once, because a node such as
    /// RabbitMQ's resolves its own host before it registers.
    private void addPeer(PeerId id, PeerDescription peer) {
        List<String> used =
                hostPartsByOwner.getOrDefault(id, List.of()).stream()
                        .filter(host -> mayClaim(id, DomainNames.lower(host)))
                        .toList();
        List<String> names =
                DomainNames.byPreference(used.stream().sorted(), peer.hosts()).toList();
        String main = peer.hosts().getFirst();
        boolean isSelf = id.equals(mesh.table().snapshot().self());
        Answer isKnown = isSelf || !isCandidate(main) ? Answer.YES : resolves(main);
        for (String name : names) {
            boolean isOwnAlias = isSelf && mesh.aliases().contains(DomainNames.lower(name));
            if (name.equals(main)
                    || isOwnAlias
                    || used.contains(name)
                    || isKnown == Answer.NO
                    || (isKnown == Answer.PENDING && wasListed(name))) {
                add(name);
            } else if (isKnown == Answer.PENDING && isCandidate(name)) {
                var _ = resolves(name); // start in parallel: each check may take many seconds
            }
        }
        for (String literal : peer.advertise()) {
            Addresses.parseRemote(literal)
                    .filter(address -> !address.isLoopbackAddress())
                    .ifPresent(address ->
                            names.stream()
                                    .filter(name -> leadsTo(name, address))
                                    .findFirst()
                                    .ifPresent(name -> addReverseName(address, name, isSelf)));
        }
    }

    private boolean mayClaim(PeerId owner, String key) {
        List<PeerId> peers = peersByName.getOrDefault(key, List.of());
        return nodesByName.getOrDefault(key, HostNodes.NONE).mayClaim(owner, peers)
                && !(peers.isEmpty() && mesh.absentNames().contains(key))
                && !DomainNames.isInMeshZone(key);
    }

    /// The addresses among which a name chooses, if its host is in several networks.
    private List<InetAddress> networksOf(String key) {
        Stream<PeerId> owners =
                nodesByName.getOrDefault(key, HostNodes.NONE).registered().stream()
                        .map(it -> it.owner())
                        .filter(it -> mayClaim(it, key));
        return Stream.concat(peersByName.getOrDefault(key, List.of()).stream(), owners)
                .flatMap(it -> mesh.table().description(it).stream())
                .filter(it -> !it.otherAddresses().isEmpty())
                .flatMap(PeerAddresses::inAllNetworks)
                .toList();
    }

    private boolean leadsTo(String name, InetAddress address) {
        return locate(DomainNames.lower(name)).orElse(null) instanceof HostLocation.Direct(var all)
                && all.contains(address);
    }

    /// Adds a line for the reverse lookup of an address, unless the file or the system already
    /// provides a name for it.
    private void addReverseName(InetAddress address, String host, boolean isSelf) {
        String name = DomainNames.firstLabel(host) + REVERSE_NAMES;
        String key = DomainNames.lower(name);
        seen.add(key);
        Host own = listed.get(DomainNames.lower(host));
        if ((own != null && own.addresses().contains(address)) || freeSlots == 0) {
            return;
        }
        Answer hasName =
                shared.hasName(address)
                        ? Answer.NO
                        : check(
                                new ResolverCheck.HasReverseName(
                                        address, Optional.of(host).filter(_ -> isSelf)));
        if (hasName == Answer.PENDING) {
            pending.add(key);
        }
        boolean isDecided = hasName != Answer.PENDING && !pending.contains(DomainNames.lower(host));
        if (isDecided ? hasName == Answer.NO : before.addresses(key).contains(address)) {
            freeSlots--;
            HostsFile.add(reverseNames, name, address);
        }
    }

    /// Keeps a host from the previous file. After a restart the table lacks the hosts of dead
    /// peers, and all hosts until this peer has joined.
    private void keepIfAbsent(Host host) {
        if (isAbsent(host)) {
            add(host.name(), new HostLocation.Direct(host.addresses()));
        }
    }

    private boolean isAbsent(Host host) {
        return host.addresses().stream()
                .anyMatch(it -> !HostAliases.isAlias(it) && mesh.isAbsent().test(it));
    }

    private void add(String name) {
        locate(DomainNames.lower(name)).ifPresent(location -> add(name, location));
    }

    private void add(String name, HostLocation location) {
        String key = DomainNames.lower(name);
        if (!isCandidate(name) || !seen.add(key)) {
            return;
        }
        if (freeSlots == 0) {
            omitted++;
            return;
        }
        boolean isReverseName = key.endsWith(REVERSE_NAMES);
        List<InetAddress> known = isReverseName ? List.of() : system.addresses(key);
        if (!known.isEmpty()) {
            addBesides(known, name, location);
            return;
        }
        freeSlots--;
        Answer isFree = isReverseName ? Answer.YES : isFree(key, location);
        if (isFree == Answer.PENDING) {
            pending.add(key);
        }
        if (isFree == Answer.YES || wasListed(key)) {
            List<InetAddress> addresses = addresses(key, location);
            list(name, hasRoom(key, addresses) ? addresses : alias(name, addresses));
        }
    }

    /// Whether the file may list a name for which the system returned no address.
    ///
    /// Any user can start a node with any host part. So if the lookup failed and only node names
    /// use the name, it is listed only if it cannot exist in DNS. Otherwise a node could hijack a
    /// real host name during a DNS outage.
    private Answer isFree(String key, HostLocation location) {
        if (system.isPending(key)) {
            return Answer.PENDING;
        }
        return system.hasFailed(key) && isClaim(key, location)
                ? Answer.of(system.isOutsideDns(key))
                : Answer.YES;
    }

    /// Adds lines for a host that the system resolves, without contradicting the system. An address
    /// from the mesh is listed in two cases: the system has no address of that family, or DNS is
    /// down or has lost the name, and the system returned the same address earlier.
    private void addBesides(List<InetAddress> known, String name, HostLocation location) {
        String key = DomainNames.lower(name);
        List<InetAddress> ofMesh =
                switch (location) {
                    case HostLocation.Direct(List<InetAddress> all) ->
                            Stream.concat(
                                            all.stream(),
                                            networksOf(key).stream().filter(known::contains))
                                    .distinct()
                                    .toList();
                    case HostLocation.Relayed _ -> List.of();
                    case HostLocation.Mapped(List<NodeEntry> nodes) ->
                            Addresses.parseRemote(nodes.getFirst().address()).stream().toList();
                };
        if (system.isPending(key)) {
            pending.add(key);
        }
        boolean isOutage = system.hasNoAddress(key) || (pending.contains(key) && wasListed(key));
        List<InetAddress> addresses =
                ofMesh.stream()
                        .filter(it ->
                                known.stream().anyMatch(it.getClass()::isInstance)
                                        ? isOutage && known.contains(it)
                                        : !isClaim(key, location))
                        .toList();
        if (!addresses.isEmpty() && hasRoom(key, addresses)) {
            freeSlots--;
            list(name, addresses);
        }
    }

    private boolean hasRoom(String key, List<InetAddress> addresses) {
        return isOfPeer(key) || shared.hasRoom(key, addresses);
    }

    /// Returns a unique loopback alias for a host whose real address has more names than
    /// [SharedAddresses] allows. The default file therefore omits the host. Aliases work only over
    /// IPv4, so an IPv6-only host gets none.
    private List<InetAddress> alias(String name, List<InetAddress> crowded) {
        omitted++;
        return crowded.stream().anyMatch(Inet4Address.class::isInstance)
                ? List.of(mapped.alias(name))
                : List.of();
    }

    private void list(String name, List<InetAddress> addresses) {
        if (!addresses.isEmpty()) {
            listed.put(DomainNames.lower(name), new Host(name, addresses));
            addresses.forEach(address -> shared.add(name, address));
        }
    }

    private List<InetAddress> addresses(String key, HostLocation location) {
        return switch (location) {
            case HostLocation.Direct(List<InetAddress> addresses) -> addresses;
            case HostLocation.Relayed(String host) -> List.of(mapped.alias(host));
            case HostLocation.Mapped host -> {
                Answer hasEpmd =
                        MappedHosts.mayHaveEpmd(host)
                                ? check(new ResolverCheck.HasEpmd(mapped, host))
                                : Answer.NO;
                if (hasEpmd == Answer.PENDING) {
                    pending.add(key);
                }
                // After a restart, assign the alias again at once, because nodes may already use
                // it.
                boolean hadAlias = before.addresses(key).stream().anyMatch(HostAliases::isAlias);
                yield hasEpmd != Answer.PENDING || hadAlias
                        ? List.of(mapped.address(host, hasEpmd == Answer.YES))
                        : before.addresses(key);
            }
        };
    }

    private Optional<HostLocation> locate(String key) {
        return locations.computeIfAbsent(
                key,
                _ ->
                        HostLocator.locate(
                                peersByName.getOrDefault(key, List.of()),
                                nodesByName.getOrDefault(key, HostNodes.NONE),
                                mesh.table()));
    }

    private Answer resolves(String name) {
        String key = DomainNames.lower(name);
        if (!system.addresses(key).isEmpty()) {
            return Answer.YES;
        }
        return system.isPending(key) ? Answer.PENDING : Answer.NO;
    }

    private Answer check(ResolverCheck check) {
        return Answer.of(checks.apply(check).map(BackgroundChecks.Result::isYes));
    }

    /// Whether a name is known only as the host part of registered nodes.
    private boolean isClaim(String key, HostLocation location) {
        return !(location instanceof HostLocation.Mapped) && !isOfPeer(key);
    }

    private boolean isOfPeer(String key) {
        return peersByName.containsKey(key) || mesh.absentNames().contains(key);
    }

    private boolean isCandidate(String name) {
        return DomainNames.isHostName(name) && !mesh.excluded().contains(DomainNames.lower(name));
    }

    private boolean wasListed(String name) {
        return before.hosts().containsKey(DomainNames.lower(name));
    }
}
