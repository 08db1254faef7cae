package io.epmesh.node.dns;

import io.epmesh.gossip.PeerId;
import io.epmesh.node.dns.HostsFile.Host;
import io.epmesh.node.local.HostAliases;
import io.epmesh.node.lookup.HostNodes;
import io.epmesh.node.lookup.HostRoute;
import io.epmesh.node.lookup.Resolver;
import io.epmesh.node.naming.NameTable;
import io.epmesh.node.naming.NodeEntry;
import io.epmesh.node.naming.PeerDescription;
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

/// Chooses the content of the hosts file. Single use; does no I/O.
///
/// Nodes consult the file before the system, so it must not list a name that the system resolves.
/// While a name's check is pending, the name stays listed or unlisted as it was.
final class HostsSelection {
    /// Each node loads the whole file.
    static final int MAX_HOSTS = 10_000;

    /// A line cannot give an address a name without also resolving that name. So a host that the
    /// system resolves gets its reverse name in this domain; RabbitMQ takes only the first label.
    static final String REVERSE_NAMES = ".hosts." + MeshZone.DOMAIN;

    private static final Comparator<NodeEntry> BY_AGE =
            Comparator.comparing(NodeEntry::since).thenComparing(NodeEntry::node);

    /// What is known about the mesh.
    ///
    /// @param nodes by host part
    /// @param isAbsent whether an address may belong to a peer that the table lacks
    /// @param excluded names that never belong into the file, in lower case
    record Input(
            NameTable table,
            Map<String, HostNodes> nodes,
            Predicate<InetAddress> isAbsent,
            Set<String> excluded) {}

    /// All names are in lower case.
    ///
    /// @param resolved names that the system resolves
    /// @param pending names whose checks have not ended
    /// @param arePeersPending whether one of these belongs to a peer or a registered node
    /// @param omitted how many hosts had no room
    record Result(
            HostsFile file,
            Set<String> resolved,
            Set<String> pending,
            boolean arePeersPending,
            int omitted) {}

    private final Input mesh;
    private final HostsFile before;
    private final Function<HostCheck, Optional<Boolean>> checks;
    private final MappedHosts mapped;

    private final Map<String, HostNodes> nodesByName = new HashMap<>();
    private final Map<String, List<PeerId>> peersByName = new HashMap<>();
    private final Map<PeerId, List<String>> hostPartsByOwner = new HashMap<>();

    private final SequencedMap<String, Host> reverseNames = new LinkedHashMap<>();
    private final SequencedMap<String, Host> listed = new LinkedHashMap<>();
    private final Set<InetAddress> listedAddresses = new HashSet<>();
    private final Set<String> seen = new HashSet<>();
    private final Set<String> resolved = new HashSet<>();
    private final Set<String> pending = new HashSet<>();
    private int freeSlots = MAX_HOSTS;
    private int omitted;

    /// @param before the current file
    /// @param checks gives the result of a check, if it has one
    HostsSelection(
            Input mesh,
            HostsFile before,
            Function<HostCheck, Optional<Boolean>> checks,
            MappedHosts mapped) {
        this.mesh = mesh;
        this.before = before;
        this.checks = checks;
        this.mapped = mapped;
    }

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
                .sorted(BY_AGE.reversed()) // so that add-node works when the file is full
                .forEach(newest -> add(newest.node().host()));
        reverseNames.putAll(listed);
        return new Result(new HostsFile(reverseNames), resolved, pending, arePeersPending, omitted);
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
    }

    private static <K, V> void group(Map<K, List<V>> groups, K key, V value) {
        groups.computeIfAbsent(key, _ -> new ArrayList<>()).add(value);
    }

    /// Each line changes the reverse name of its address. So if the system resolves a host, its
    /// other names are listed only when nodes use them.
    private void addPeer(PeerId id, PeerDescription peer) {
        List<String> used = hostPartsByOwner.getOrDefault(id, List.of());
        List<String> names = HostNames.byPreference(used.stream().sorted(), peer.hosts()).toList();
        String main = peer.hosts().getFirst();
        boolean isSelf = id.equals(mesh.table().snapshot().self());
        Optional<Boolean> isKnown =
                isSelf || !isCandidate(main) ? Optional.of(true) : resolves(main);
        for (String name : names) {
            if (name.equals(main) || used.contains(name) || !isKnown.orElse(!wasListed(name))) {
                add(name);
            } else if (isKnown.isEmpty() && isCandidate(name)) {
                var _ = resolves(name); // start in parallel: each check may take many seconds
            }
        }
        for (String literal : peer.advertise()) {
            DomainNames.literal(literal)
                    .filter(address -> !address.isLoopbackAddress())
                    .ifPresent(address ->
                            names.stream()
                                    .filter(name -> leadsTo(name, address))
                                    .findFirst()
                                    .ifPresent(name -> addReverseName(address, name, isSelf)));
        }
    }

    private boolean leadsTo(String name, InetAddress address) {
        return route(DomainNames.lower(name)).orElse(null) instanceof HostRoute.Direct(var all)
                && all.contains(address);
    }

    /// Gives an address the name of its host, unless the file or the system does that already.
    private void addReverseName(InetAddress address, String host, boolean isSelf) {
        String name = DomainNames.firstLabel(host) + REVERSE_NAMES;
        String key = DomainNames.lower(name);
        seen.add(key);
        if (listed.containsKey(DomainNames.lower(host)) || freeSlots == 0) {
            return;
        }
        Optional<Boolean> hasName =
                listedAddresses.contains(address)
                        ? Optional.of(false)
                        : checks.apply(
                                new HostCheck.HasReverseName(
                                        address, Optional.of(host).filter(_ -> isSelf)));
        if (hasName.isEmpty()) {
            pending.add(key);
        }
        boolean isDecided = hasName.isPresent() && !pending.contains(DomainNames.lower(host));
        if (isDecided ? !hasName.get() : before.addresses(key).contains(address)) {
            freeSlots--;
            HostsFile.add(reverseNames, name, address);
        }
    }

    /// Keeps a host from the previous file. After a restart the table lacks the hosts of dead
    /// peers, and all hosts until this peer has joined.
    private void keepIfAbsent(Host host) {
        if (host.addresses().stream()
                .anyMatch(it -> !HostAliases.isAlias(it) && mesh.isAbsent().test(it))) {
            add(host.name(), new HostRoute.Direct(host.addresses()));
        }
    }

    private void add(String name) {
        route(DomainNames.lower(name)).ifPresent(route -> add(name, route));
    }

    private void add(String name, HostRoute route) {
        String key = DomainNames.lower(name);
        if (!isCandidate(name) || !seen.add(key)) {
            return;
        }
        if (freeSlots == 0) {
            omitted++;
            return;
        }
        Optional<Boolean> isKnown =
                key.endsWith(REVERSE_NAMES) ? Optional.of(false) : resolves(key);
        if (isKnown.orElse(false)) {
            resolved.add(key);
            return;
        }
        freeSlots--;
        if (isKnown.isEmpty()) {
            pending.add(key);
        }
        List<InetAddress> addresses =
                isKnown.isPresent() || wasListed(key) ? addresses(key, route) : List.of();
        if (!addresses.isEmpty()) {
            listed.put(key, new Host(name, addresses));
            listedAddresses.addAll(addresses);
        }
    }

    private List<InetAddress> addresses(String key, HostRoute route) {
        return switch (route) {
            case HostRoute.Direct(List<InetAddress> addresses) -> addresses;
            case HostRoute.Mapped host -> {
                Optional<Boolean> hasEpmd = checks.apply(new HostCheck.HasEpmd(mapped, host));
                if (hasEpmd.isEmpty()) {
                    pending.add(key);
                }
                // After a restart, assign the alias again at once, because nodes may already use
                // it.
                boolean hadAlias = before.addresses(key).stream().anyMatch(HostAliases::isAlias);
                yield hasEpmd.isPresent() || hadAlias
                        ? List.of(mapped.address(host, hasEpmd.orElse(false)))
                        : before.addresses(key);
            }
        };
    }

    private Optional<HostRoute> route(String key) {
        return Resolver.resolveHost(
                peersByName.getOrDefault(key, List.of()),
                nodesByName.getOrDefault(key, HostNodes.NONE),
                mesh.table());
    }

    private Optional<Boolean> resolves(String name) {
        return checks.apply(new HostCheck.Resolves(DomainNames.lower(name)));
    }

    private boolean isCandidate(String name) {
        return DomainNames.isHostName(name) && !mesh.excluded().contains(DomainNames.lower(name));
    }

    private boolean wasListed(String name) {
        return before.hosts().containsKey(DomainNames.lower(name));
    }
}
