package io.epmesh.cli.doctor;

import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Scope;
import io.epmesh.node.handshake.Cookie;
import io.epmesh.node.local.HostAliases;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Repeats the steps of connecting to a node, from its name to the handshake at its distribution
/// port, both through the mesh and through its host's epmd. Not thread-safe.
final class NodeCheck {
    private static final String NOT_BEAM =
            "the node is not the BEAM, and may accept only one connection";

    private final FullName node;
    private final int epmdPort;
    private final Inspector inspector;
    private final CheckResults results = new CheckResults();
    private final PortCheck ports;

    /// What to do if the node does not answer, and its host is not where its mapping leads.
    private Optional<String> movedAdvice = Optional.empty();

    /// How far an ordinary node gets before it connects.
    ///
    /// @param isAlias whether the host's name leads to this peer, which stands in for its epmd
    /// @param port where it would connect
    /// @param steps what was reported on the way
    private record OrdinaryRoute(
            boolean isAlias, Optional<InetSocketAddress> port, List<CheckResult> steps) {}

    /// @param epmdPort of this host's peer, and of all hosts
    NodeCheck(FullName node, int epmdPort, Optional<Cookie> cookie, Inspector inspector) {
        this.node = node;
        this.epmdPort = epmdPort;
        this.inspector = inspector;
        ports = new PortCheck(node, cookie, inspector, results);
    }

    List<CheckResult> run() {
        results.attempt("mesh", this::check);
        return results.all();
    }

    private void check() {
        MeshKnowledge known = new MeshLookup(node, epmdPort, inspector, results).run();
        known.entry()
                .filter(it -> !it.mayAsk())
                .ifPresent(it ->
                        ports.leaveAlone(
                                it.type() == NodeEntry.Type.NORMAL
                                        ? "ask-nodes is false on its host"
                                        : NOT_BEAM));
        OrdinaryRoute ordinary = ordinaryRoute(known);
        if (known.isMapped()) {
            movedAdvice =
                    new MappingAddresses(epmdPort, known.peers(), inspector, results).ofNode(node);
        }
        checkPorts(known, ordinary);
        ports.checkRequirements(
                known.peer().isPresent() ? inspector.nodes(epmdPort, Scope.LOCAL) : List.of());
    }

    private OrdinaryRoute ordinaryRoute(MeshKnowledge known) {
        HostLookup lookup = new HostLookup(node.host(), inspector, results);
        Finding<InetAddress> host =
                known.usesMeshHost() ? lookup.ofMeshHost() : lookup.run(known.entry(), known.dns());
        boolean isAlias = host.value().filter(HostAliases::isAlias).isPresent();
        known.entry()
                .flatMap(it -> ClosedRelayPort.before(it, known.peers(), inspector))
                .ifPresent(it -> report(it, known, host.value()));
        if (host.value().isEmpty()) {
            return new OrdinaryRoute(isAlias, Optional.empty(), List.of(host.result()));
        }
        Finding<EpmdLookup.Port> port =
                new EpmdLookup(node, epmdPort, inspector, results).run(host.value().get(), known);
        port.value().filter(it -> !it.isBeam()).ifPresent(_ -> ports.leaveAlone(NOT_BEAM));
        return new OrdinaryRoute(
                isAlias,
                port.value().map(EpmdLookup.Port::address),
                List.of(host.result(), port.result()));
    }

    private void report(ClosedRelayPort closed, MeshKnowledge known, Optional<InetAddress> host) {
        boolean isNeeded =
                known.usesMeshHost()
                        || host.filter(HostAliases::isAlias).isPresent()
                        || inspector.relayTo(epmdPort, node.toString()).isPresent();
        results.first(closed.result(isNeeded));
        if (isNeeded) {
            ports.relayFailsAt(closed.address());
        }
    }

    private void checkPorts(MeshKnowledge known, OrdinaryRoute ordinary) {
        Optional<NodeEntry> entry = known.entry();
        Optional<InetSocketAddress> byEpmd = ordinary.port();
        // A node that is named by loopback need not listen at the address that its peer advertises.
        boolean isLocalOnly = !known.isMapped() && node.hasLoopbackHost() && byEpmd.isPresent();
        Optional<InetSocketAddress> byMesh =
                entry.filter(_ -> !isLocalOnly).flatMap(this::distributionAddress);
        if (known.hasContainerAddress() && !known.usesMeshHost() && byMesh.isPresent()) {
            checkContainer(known, byMesh.get(), ordinary);
        } else if (entry.isPresent()
                && byEpmd.isPresent()
                && isRelayed(entry.get(), byEpmd.get())) {
            ports.identify("relay", byEpmd.get(), relayAdvice());
        } else {
            checkOwnPort(known, byMesh, ordinary);
        }
    }

    /// Checks the port that the mesh gives, and also the one from epmd if that differs.
    private void checkOwnPort(
            MeshKnowledge known, Optional<InetSocketAddress> byMesh, OrdinaryRoute ordinary) {
        Optional<CheckResult> reached =
                byMesh.map(to -> ports.identify("distribution port", to, refusedAdvice(known)));
        boolean hasFailed = reached.filter(it -> !it.isOk()).isPresent();
        Optional<InetSocketAddress> byEpmd = ordinary.port();
        // If a mapped node answers, another port from epmd is a relay's. If it does not, a relay on
        // this host cannot reach it either.
        boolean isBrokenAnyway =
                known.isMapped() && hasFailed && (known.usesMeshHost() || ordinary.isAlias());
        if (byEpmd.isPresent() && !byEpmd.equals(byMesh) && !isBrokenAnyway) {
            byMesh.filter(to ->
                            to.getPort() != byEpmd.get().getPort()
                                    && (hasFailed || !known.isMapped()))
                    .ifPresent(to -> reportPortMismatch(to.getPort(), byEpmd.get().getPort()));
            ports.identify("port by epmd", byEpmd.get(), refusedAdvice(known));
        }
        if (known.unlisted().isPresent() && ports.hasAnswered()) {
            results.excuse(
                    known.unlisted().get(),
                    "it is reached through its host's epmd, but 'epmesh names' and names in DNS lack it until a peer there joins");
        }
    }

    /// Ordinary nodes need not reach a container that the relay reaches, so their failures become
    /// notes then.
    private void checkContainer(
            MeshKnowledge known, InetSocketAddress own, OrdinaryRoute ordinary) {
        NodeEntry entry = known.entry().orElseThrow();
        Optional<CheckResult> reached =
                ordinary.port()
                        .filter(to -> !to.equals(own))
                        .map(to -> {
                            String advice =
                                    isRelayed(entry, to) ? relayAdvice() : refusedAdvice(known);
                            return ports.identify("port by epmd", to, advice);
                        });
        ContainerCheck container = new ContainerCheck(entry, ports, results);
        Optional<InetSocketAddress> relay = inspector.relayTo(epmdPort, node.toString());
        if (relay.isEmpty()) {
            container.directly(own, known.isRegisteredHere());
            return;
        }
        if (container.throughRelay(relay.get(), ports.hasAnswered()).isOk()) {
            Stream.concat(ordinary.steps().stream(), reached.stream())
                    .filter(it -> !it.isOk())
                    .forEach(it -> results.excuse(it, "this affects only ordinary nodes"));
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
        results.wrong(
                "agreement",
                "the mesh says port %d, but the epmd on its host says %d".formatted(byMesh, byEpmd),
                "if the mapping is out of date: 'epmesh remove-node %s'".formatted(node));
    }

    private Optional<InetSocketAddress> distributionAddress(NodeEntry entry) {
        return inspector.resolve(entry.address()).stream()
                .findFirst()
                .filter(_ -> entry.port() != 0)
                .map(address -> new InetSocketAddress(address, entry.port()));
    }

    private String relayAdvice() {
        return "the peer on %s has relay = all: open its cable-ports to this host in the firewall,"
                        .formatted(node.host())
                + " instead of the nodes' own ports";
    }

    private String refusedAdvice(MeshKnowledge known) {
        if (movedAdvice.isPresent()) {
            return movedAdvice.get();
        }
        if (known.isMapped()) {
            return "start the node on this port, open it to this host, or correct the mapping:"
                    + " 'epmesh add-node %s HOST:PORT', 'epmesh remove-node %s'"
                            .formatted(node, node);
        }
        return known.isRegisteredHere()
                ? "it is registered here, so it is running, but in another network (a container),"
                        + " or it listens on another address (inet_dist_use_interface); publish the"
                        + " port under the same number, or run a peer in its network"
                : "open the port to this host (inet_dist_listen_min and _max set the range), make"
                        + " the node listen on that address (inet_dist_use_interface), or correct"
                        + " advertise on the peer there; a container must publish the port"
                        + " under the same number";
    }
}
