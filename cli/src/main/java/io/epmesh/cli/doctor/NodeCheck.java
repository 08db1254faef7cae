package io.epmesh.cli.doctor;

import io.epmesh.base.network.Effect;
import io.epmesh.epmd.EpmdResult;
import io.epmesh.epmd.NamedPort;
import io.epmesh.names.FullName;
import io.epmesh.names.NaturalOrder;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.Scope;
import io.epmesh.names.rules.NodePair;
import io.epmesh.names.rules.RuleEntry;
import io.epmesh.names.rules.SortedRules;
import io.epmesh.node.handshake.Cookie;
import io.epmesh.node.local.HostAliases;
import io.epmesh.node.mesh.Readiness;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Repeats the steps of connecting to a node, from its name to the handshake at its distribution
/// port, both through the mesh and through its host's epmd. Not thread-safe.
final class NodeCheck {
    /// OTP 25 and newer require this version.
    private static final int MIN_DISTRIBUTION_VERSION = 6;

    private static final String NOT_BEAM =
            "the node is not the BEAM, and may accept only one connection";

    private static final List<String> ORDINARY_STEPS = List.of("host", "epmd", "port by epmd");

    private final FullName node;
    private final int epmdPort;
    private final Inspector inspector;
    private final CheckResults results = new CheckResults();
    private final PortCheck ports;

    private List<PeerEntry> peers = List.of();
    private boolean hasPeer;
    private boolean isRegisteredHere;

    /// The peer has joined its mesh, and does not know the node.
    private boolean isUnlisted;

    /// The node's entry is a mapping, not a registration.
    private boolean isMapped;

    /// The node's host part is a mesh host of this peer, so the node may run on any host.
    private boolean usesMeshHost;

    /// The node registered from another address than its peer's, so no epmd is expected there.
    private boolean isInContainer;

    /// See [Owners#hasOtherAddress].
    private boolean hasContainerAddress;

    /// The name server of this host's peer.
    private Optional<InetSocketAddress> dns = Optional.empty();

    /// @param epmdPort of this host's peer, and of all hosts
    NodeCheck(FullName node, int epmdPort, Optional<Cookie> cookie, Inspector inspector) {
        this.node = node;
        this.epmdPort = epmdPort;
        this.inspector = inspector;
        ports = new PortCheck(node, cookie, inspector, results);
    }

    List<CheckResult> run() {
        results.attempt(
                "mesh",
                () -> {
                    checkRoutes();
                    ports.checkRequirements(
                            hasPeer ? inspector.nodes(epmdPort, Scope.LOCAL) : List.of());
                });
        return results.all();
    }

    private void checkRoutes() {
        Optional<NodeEntry> entry = mesh();
        entry.filter(it -> !it.mayAsk())
                .ifPresent(it ->
                        ports.leaveAlone(
                                it.type() == NodeEntry.Type.NORMAL
                                        ? "ask-nodes is false on its host"
                                        : NOT_BEAM));
        HostLookup lookup = new HostLookup(node.host(), inspector, results);
        Optional<InetAddress> host = usesMeshHost ? lookup.ofMeshHost() : lookup.run(entry, dns);
        entry.flatMap(it -> ClosedRelayPort.before(it, peers, inspector))
                .ifPresent(it -> report(it, host));
        Optional<InetSocketAddress> byEpmd = host.flatMap(it -> epmd(it, entry));
        // A node that is named by loopback need not listen at the address that its peer advertises.
        boolean isLocalOnly = !isMapped && node.hasLoopbackHost() && byEpmd.isPresent();
        Optional<InetSocketAddress> byMesh =
                entry.filter(_ -> !isLocalOnly).flatMap(this::distributionAddress);
        if (hasContainerAddress && !usesMeshHost && byMesh.isPresent()) {
            checkContainer(entry.orElseThrow(), byMesh.get(), byEpmd);
            return;
        }
        if (entry.isPresent() && byEpmd.isPresent() && isRelayed(entry.get(), byEpmd.get())) {
            ports.identify("relay", byEpmd.get(), relayAdvice());
            return;
        }
        byMesh.ifPresent(to -> ports.identify("distribution port", to, refusedAdvice()));
        boolean answers = results.all().getLast().isOk();
        // If a mapped node answers, another port from epmd is a relay's. If it does not, a relay on
        // this host cannot reach it either.
        boolean isBrokenAnyway =
                isMapped
                        && !answers
                        && (usesMeshHost || host.filter(HostAliases::isAlias).isPresent());
        if (byEpmd.isPresent() && !byEpmd.equals(byMesh) && !isBrokenAnyway) {
            byMesh.filter(to -> to.getPort() != byEpmd.get().getPort() && !(isMapped && answers))
                    .ifPresent(to -> reportPortMismatch(to.getPort(), byEpmd.get().getPort()));
            ports.identify("port by epmd", byEpmd.get(), refusedAdvice());
        }
        if (isUnlisted && ports.hasAnswered()) {
            results.excuse(
                    "mesh",
                    "it is reached through its host's epmd, but 'epmesh names' and names in DNS lack it until a peer there joins");
        }
    }

    private void report(ClosedRelayPort closed, Optional<InetAddress> host) {
        boolean isNeeded =
                usesMeshHost
                        || host.filter(HostAliases::isAlias).isPresent()
                        || inspector.relayTo(epmdPort, node.toString()).isPresent();
        results.first(closed.result(isNeeded));
        if (isNeeded) {
            ports.relayFailsAt(closed.address());
        }
    }

    /// Ordinary nodes need not reach a container that the relay reaches, so their failures become
    /// notes then.
    private void checkContainer(
            NodeEntry entry, InetSocketAddress own, Optional<InetSocketAddress> byEpmd) {
        byEpmd.filter(to -> !to.equals(own))
                .ifPresent(to ->
                        ports.identify(
                                "port by epmd",
                                to,
                                isRelayed(entry, to) ? relayAdvice() : refusedAdvice()));
        ContainerCheck container = new ContainerCheck(entry, ports, results);
        Optional<InetSocketAddress> relay = inspector.relayTo(epmdPort, node.toString());
        if (relay.isEmpty()) {
            container.directly(own, isRegisteredHere);
            return;
        }
        container.throughRelay(relay.get(), ports.hasAnswered());
        if (results.all().getLast().isOk()) {
            results.all().stream()
                    .filter(it -> !it.isOk() && ORDINARY_STEPS.contains(it.step()))
                    .forEach(it -> results.excuse(it.step(), "this affects only ordinary nodes"));
        }
    }

    /// Detects a relay: epmd returned another port than the node registered. Other nodes then
    /// connect through the relay, so the node's own port does not matter.
    private static boolean isRelayed(NodeEntry entry, InetSocketAddress byEpmd) {
        return entry.source() != NodeEntry.Source.MAPPING
                && (byEpmd.getAddress().isLoopbackAddress() || entry.state() == NodeEntry.State.UP)
                && byEpmd.getPort() != entry.port();
    }

    private void reportPortMismatch(int byMesh, int byEpmd) {
        wrong(
                "agreement",
                "the mesh says port %d, but the epmd on its host says %d".formatted(byMesh, byEpmd),
                "if the mapping is out of date: 'epmesh remove-node %s'".formatted(node));
    }

    private Optional<NodeEntry> mesh() {
        PortOccupant answer = inspector.atPort(epmdPort);
        if (!(answer instanceof PortOccupant.Peer peer)) {
            wrong(
                    "mesh",
                    "no peer answers on port %d of this host".formatted(epmdPort),
                    "'epmesh doctor' says why");
            return Optional.empty();
        }
        hasPeer = true;
        peers = peer.peers();
        Optional<NodeEntry> found = inspector.lookup(epmdPort, node.toString());
        isRegisteredHere = found.filter(it -> isRegisteredWith(peer, it)).isPresent();
        isMapped = found.filter(it -> it.source() == NodeEntry.Source.MAPPING).isPresent();
        usesMeshHost = List.of(peer.value("mesh-host").split(",")).contains(node.host());
        Optional<Readiness> notJoined = inspector.readiness(epmdPort).filter(it -> !it.joined());
        if (found.isEmpty() && notJoined.isPresent()) {
            wrong(
                    "mesh",
                    "this peer has not joined its mesh, and does not know %s".formatted(node),
                    notJoined.get().reason());
        } else if (found.isEmpty()) {
            isUnlisted = true;
            wrong(
                    "mesh",
                    "no peer knows %s".formatted(node),
                    "if it is running: this peer has not met the one on its host ('epmesh doctor'"
                            + " there), or its name is different ('epmesh names'); otherwise start"
                            + " it, or add it: 'epmesh add-node %s HOST:PORT'".formatted(node));
        } else if (found.get().state() == NodeEntry.State.ORPHANED) {
            wrong(
                    "mesh",
                    "%s is known, but the peer of its host is silent".formatted(node),
                    "check that host; the name is withdrawn when the node no longer answers");
        } else if (node.hasLoopbackHost()) {
            results.note(
                    "mesh",
                    "%s is at %s".formatted(node, text(found.get())),
                    "other hosts do not see it, because '%s' means loopback; if they should, use"
                                    .formatted(node.host())
                            + " this host's name or address after the @");
        } else {
            ok("mesh", "%s is at %s".formatted(node, text(found.get())));
        }
        found.filter(NodeEntry::conflicting).ifPresent(it -> conflict());
        dns = peer.dns();
        cables(hostNames(peer, found));
        hasContainerAddress = found.filter(new Owners(peers)::hasOtherAddress).isPresent();
        isInContainer =
                found.filter(it -> isRegisteredFromOtherAddress(peer.peers(), it)).isPresent();
        return found;
    }

    private static boolean isRegisteredFromOtherAddress(List<PeerEntry> peers, NodeEntry entry) {
        return peers.stream()
                .filter(it -> entry.peer().equals(Optional.of(it.id())))
                .anyMatch(it ->
                        !it.advertise().contains(entry.address())
                                && !it.hosts().contains(entry.address())
                                && !it.hosts().contains(entry.node().host()));
    }

    private List<String> hostNames(PortOccupant.Peer peer, Optional<NodeEntry> entry) {
        Optional<String> owner = entry.flatMap(NodeEntry::peer);
        return peer.peers().stream()
                .filter(it -> owner.map(it.id()::equals).orElse(it.hosts().contains(node.host())))
                .flatMap(it -> it.hosts().stream())
                .toList();
    }

    private void cables(List<String> hostNames) {
        new Restarts(inspector.cables(epmdPort), results).ofNode(node.toString());
        for (RuleEntry cut : inspector.rules(epmdPort)) {
            NodePair pair = cut.pair();
            if (pair.low().matches(node, hostNames) || pair.high().matches(node, hostNames)) {
                Effect effect = cut.lowToHigh().or(cut.highToLow());
                String sides = String.join(" and ", SortedRules.sides(cut));
                String text =
                        "a rule made on %s applies between %s: %s"
                                .formatted(cut.writer(), sides, effect);
                String advice = "'epmesh cables' shows when it ends, and 'epmesh fix' ends it now";
                switch (effect) {
                    case Effect.Open _ -> {}
                    case Effect.Slow _ -> results.note("cut", text, advice);
                    case Effect.Stall _, Effect.Reset _ -> wrong("cut", text, advice);
                }
            }
        }
    }

    private void conflict() {
        wrong(
                "conflict",
                "several entries have that name; lookups return this one",
                "'epmesh names --match %s' shows them: stop the wrong nodes, or remove a mapping"
                                .formatted(node)
                        + " with 'epmesh remove-node %s'".formatted(node)
                        + "; a mapping that should win needs 'add-node --override'");
    }

    /// Whether this host's peer has an open connection from the node, which proves that it runs.
    private static boolean isRegisteredWith(PortOccupant.Peer peer, NodeEntry entry) {
        return entry.source() == NodeEntry.Source.LIVE
                && entry.peer().isPresent()
                && peer.peers().stream()
                        .anyMatch(it -> it.self() && it.id().equals(entry.peer().get()));
    }

    private static String text(NodeEntry entry) {
        return entry.address()
                + " port "
                + entry.port()
                + (entry.type() == NodeEntry.Type.HIDDEN ? ", hidden from nodes()" : "")
                + (entry.protocol().highestVersion() < MIN_DISTRIBUTION_VERSION
                        ? "; it runs OTP 22 or older, and OTP 25 and newer cannot connect to it"
                        : "");
    }

    private Optional<InetSocketAddress> distributionAddress(NodeEntry entry) {
        return inspector.resolve(entry.address()).stream()
                .findFirst()
                .filter(_ -> entry.port() != 0)
                .map(address -> new InetSocketAddress(address, entry.port()));
    }

    /// Requests the node's port from its host's epmd, as an ordinary node does.
    private Optional<InetSocketAddress> epmd(InetAddress host, Optional<NodeEntry> entry) {
        InetSocketAddress epmd = new InetSocketAddress(host, epmdPort);
        return switch (inspector.port(epmd, node.name())) {
            case EpmdResult.Found(_, var info) -> {
                String who =
                        HostAliases.isAlias(host)
                                ? "this peer stands in for the epmd of %s, and"
                                        .formatted(node.host())
                                : "its host's epmd";
                ok("epmd", "%s says port %d".formatted(who, info.port()));
                if (!info.isBeam()) {
                    ports.leaveAlone(NOT_BEAM);
                }
                yield Optional.of(new InetSocketAddress(host, info.port()));
            }
            case EpmdResult.Unavailable _ when HostAliases.isAlias(host) -> {
                wrong(
                        "epmd",
                        "this peer does not listen at %s, which stands for %s"
                                .formatted(host.getHostAddress(), node.host()),
                        "let it listen on all addresses (epmd-address, or its socket unit), and"
                                + " restrict it with epmd-allow instead");
                yield Optional.empty();
            }
            case EpmdResult.Unavailable _ when isInContainer -> {
                results.note(
                        "epmd",
                        "%s has no epmd, as is usual for a container".formatted(node.host()),
                        "only nodes with -epmd_module epmesh_epmd reach the node");
                yield Optional.empty();
            }
            case EpmdResult.NotFound _, EpmdResult.Unavailable _ when isMapped -> {
                wrong(
                        "epmd",
                        "ordinary nodes ask at %s, where no epmd knows '%s'"
                                .formatted(host.getHostAddress(), node.name()),
                        "only nodes with -epmd_module epmesh_epmd can use this mapping, unless"
                                + " the node's own host has that address and a peer");
                yield Optional.empty();
            }
            case EpmdResult.NotFound()
                    when entry.isPresent() && !isRegisteredHere && inspector.isOwn(host) -> {
                wrong(
                        "epmd",
                        "'%s' resolves to this host, but %s is on another"
                                .formatted(node.host(), node),
                        "correct the hosts file or DNS; if '%s' is a mesh host, set mesh-host for"
                                        .formatted(node.host())
                                + " the peer on this host too");
                yield Optional.empty();
            }
            case EpmdResult.NotFound() when entry.isPresent() -> {
                wrong(
                        "epmd",
                        "the epmd at %s does not know '%s'; other nodes there: %s"
                                .formatted(host.getHostAddress(), node.name(), otherNodes(epmd)),
                        "check that '%s' resolves to the node's host, and that its peer runs"
                                .formatted(node.host()));
                yield Optional.empty();
            }
            case EpmdResult.NotFound() when HostAliases.isAlias(host) -> {
                wrong(
                        "epmd",
                        "this peer stands in for the epmd of %s, and knows only the mapped nodes: %s"
                                .formatted(node.host(), otherNodes(epmd)),
                        "add this one too: 'epmesh add-node %s HOST:PORT'; or, if %s has an epmd,"
                                        .formatted(node, node.host())
                                + " remove the mappings of nodes that have stopped there:"
                                + " 'epmesh remove-node NODE'");
                yield Optional.empty();
            }
            case EpmdResult.NotFound() -> {
                wrong(
                        "epmd",
                        "node '%s' is not running on %s; other nodes there: %s"
                                .formatted(node.name(), node.host(), otherNodes(epmd)),
                        "start it, or check its name");
                yield Optional.empty();
            }
            case EpmdResult.Ignored() -> {
                wrong(
                        "epmd",
                        "the epmd of %s does not answer this host".formatted(node.host()),
                        "add this host to epmd-allow there");
                yield Optional.empty();
            }
            case EpmdResult.Unavailable(String reason) -> {
                wrong(
                        "epmd",
                        "port %d of %s: %s".formatted(epmdPort, node.host(), reason),
                        "start a peer there, or open the port; nodes with"
                                + " -epmd_module epmesh_epmd do not need it");
                yield Optional.empty();
            }
        };
    }

    private String otherNodes(InetSocketAddress epmd) {
        if (!(inspector.names(epmd) instanceof EpmdResult.Listed(int _, List<NamedPort> names))) {
            return "unknown";
        }
        return names.isEmpty()
                ? "none"
                : names.stream()
                        .map(each -> each.name().value())
                        .sorted(NaturalOrder.TEXTS)
                        .collect(Collectors.joining(", "));
    }

    private String relayAdvice() {
        return "the peer on %s has relay = all: open its cable-ports to this host in the firewall,"
                        .formatted(node.host())
                + " instead of the nodes' own ports";
    }

    private String refusedAdvice() {
        if (isMapped) {
            return "start the node on this port, open it to this host, or correct the mapping:"
                    + " 'epmesh add-node %s HOST:PORT', 'epmesh remove-node %s'"
                            .formatted(node, node);
        }
        return isRegisteredHere
                ? "it is registered here, so it is running, but in another network (a container),"
                        + " or it listens on another address (inet_dist_use_interface); publish the"
                        + " port under the same number, or run a peer in its network"
                : "open the port to this host (inet_dist_listen_min and _max set the range), make"
                        + " the node listen on that address (inet_dist_use_interface), or correct"
                        + " advertise on the peer there; a container must publish the port"
                        + " under the same number";
    }

    private void ok(String step, String text) {
        results.ok(step, text);
    }

    private void wrong(String step, String text, String advice) {
        results.wrong(step, text, advice);
    }
}
