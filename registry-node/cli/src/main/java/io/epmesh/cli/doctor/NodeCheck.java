package io.epmesh.cli.doctor;

import io.epmesh.api.config.HostAliases;
import io.epmesh.base.network.Addresses;
import io.epmesh.cli.doctor.inspection.Inspector;
import io.epmesh.cli.doctor.inspection.QueryException;
import io.epmesh.cli.doctor.report.CheckResult;
import io.epmesh.cli.doctor.report.CheckResults;
import io.epmesh.cli.doctor.report.Report;
import io.epmesh.cli.terminal.Words;
import io.epmesh.epmd.handshake.Cookie;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Scope;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Checks both routes to a node, from its name to the handshake at its port. An ordinary node,
/// meaning one without epmesh's Erlang client, asks the epmd on the target's host. A node with the
/// client asks the mesh. Not thread-safe.
final class NodeCheck {
    private final FullName node;
    private final MeshKnowledge known;
    private final RouteProber prober;
    private final Inspector inspector;
    private final CheckResults results;
    private final HostLookup.Resolved host;
    private final Optional<InetSocketAddress> byEpmd;

    private NodeCheck(FullName node, int epmdPort, Inspector inspector, CheckResults results) {
        this.node = node;
        this.inspector = inspector;
        this.results = results;
        known = MeshKnowledge.ask(node, epmdPort, inspector);
        prober = new RouteProber(node, known.entry(), epmdPort, inspector);
        host = new HostLookup(node.host(), inspector).run(prober.ordinary, known);
        byEpmd = host.address().flatMap(prober.ordinary::byEpmd);
    }

    /// @param epmdPort the EPMD port, which is the same on all hosts
    static Report run(FullName node, int epmdPort, Optional<Cookie> cookie, Inspector inspector) {
        CheckResults results = new CheckResults();
        try {
            NodeCheck check = new NodeCheck(node, epmdPort, inspector, results);
            check.report(cookie);
            Callers callers = new Callers(check.prober, check.byEpmd, results.all());
            return new Report(results.all(), Optional.of(callers.sentence()));
        } catch (QueryException e) {
            results.unanswered("mesh", e);
            return new Report(results.all(), Optional.of(Callers.UNKNOWN));
        }
    }

    private void report(Optional<Cookie> cookie) {
        PortCheck ports = new PortCheck(prober, reportClosedRelay(), cookie, inspector, results);
        boolean isOutsideMesh =
                known.entry().isEmpty()
                        && prober.isBeam()
                        && byEpmd.flatMap(at -> prober.dial(at).identity()).isPresent();
        new MeshLookup(node, prober.epmdPort, inspector, results).report(known, isOutsideMesh);
        // A node such as a@localhost need not listen at the address that its peer advertises.
        boolean isLocalOnly = !known.isMapped() && node.hasLoopbackHost() && byEpmd.isPresent();
        Optional<InetSocketAddress> byMesh =
                onThisHost()
                        .or(() -> prober.byMesh().findFirst())
                        .filter(it -> it.getPort() != 0 && !isLocalOnly);
        if (known.hasContainerAddress() && !known.usesMeshHost() && byMesh.isPresent()) {
            reportContainer(ports, byMesh.get());
        } else {
            ordinarySteps().stream().map(this::forThisShell).forEach(results::add);
            reportPorts(ports, byMesh);
        }
        ports.checkRequirements(
                known.peer().isPresent()
                        ? inspector.nodes(prober.epmdPort, Scope.LOCAL)
                        : List.of());
    }

    /// The local address at which the Erlang client reaches a node of this host, if it differs from
    /// the advertised address.
    private Optional<InetSocketAddress> onThisHost() {
        return known.entry()
                .filter(_ -> known.isRegisteredHere())
                .flatMap(entry ->
                        entry.localAddress()
                                .flatMap(Addresses::parse)
                                .map(it -> new InetSocketAddress(it, entry.port())));
    }

    /// Reports an unreachable relay port on the node's host. This runs first, because it may
    /// explain later failures. Returns the port's address if the route to the node needs it.
    private Optional<InetSocketAddress> reportClosedRelay() {
        Optional<ClosedRelayPort> closed =
                known.entry()
                        .flatMap(it -> ClosedRelayPort.onRouteTo(it, known.peers(), inspector));
        boolean isNeeded =
                closed.isPresent() && (leadsToThisPeer() || prober.byRelay().isPresent());
        closed.ifPresent(it -> results.add(it.result(isNeeded)));
        return closed.filter(_ -> isNeeded).map(ClosedRelayPort::address);
    }

    /// The results of an ordinary node's steps before it connects: host resolution and the EPMD
    /// lookup.
    private List<CheckResult> ordinarySteps() {
        Optional<CheckResult> epmd =
                host.address().map(new EpmdLookup(prober, known, inspector)::at);
        return Stream.concat(Stream.of(host.result()), epmd.stream()).toList();
    }

    /// Turns a result that advises loading the Erlang client into a success, if this shell's
    /// environment already loads the client and the mesh knows the node.
    private CheckResult forThisShell(CheckResult step) {
        return inspector.shellHasClient()
                        && known.entry().isPresent()
                        && step.advice().endsWith(Words.CLIENT_LINE)
                ? CheckResult.ok(
                        step.step(),
                        step.text() + "; nodes from this shell have the client, and ask the mesh")
                : step;
    }

    /// Checks the port that the mesh gives, and also the one from epmd if that differs.
    private void reportPorts(PortCheck ports, Optional<InetSocketAddress> byMesh) {
        if (isRelayed()) {
            results.add(ports.identify("relay", byEpmd.orElseThrow(), relayAdvice()));
            return;
        }
        String advice = known.isMapped() ? reportMapping() : refusedAdvice();
        Optional<CheckResult> own =
                byMesh.map(at -> ports.identify("distribution port", at, advice));
        own.ifPresent(results::add);
        boolean hasFailed = own.filter(it -> !it.isOk()).isPresent();
        // If a mapped node answers, a different port from epmd belongs to a relay and is not a
        // mismatch. If the node does not answer, this host's relay cannot reach it either, so that
        // check is skipped.
        boolean isBrokenAnyway = known.isMapped() && hasFailed && leadsToThisPeer();
        if (byEpmd.isPresent() && !byEpmd.equals(byMesh) && !isBrokenAnyway) {
            int port = byEpmd.get().getPort();
            byMesh.filter(at -> at.getPort() != port && (hasFailed || !known.isMapped()))
                    .ifPresent(at -> reportPortMismatch(at.getPort(), port));
            results.add(ports.identify("port by epmd", byEpmd.get(), advice));
        }
    }

    /// Checks a node in a container, whose address may be valid only on the container's host. If
    /// the relay reaches the node, failures on the EPMD route are downgraded to notes.
    private void reportContainer(PortCheck ports, InetSocketAddress own) {
        List<CheckResult> ordinary = new ArrayList<>(ordinarySteps());
        String advice = isRelayed() ? relayAdvice() : refusedAdvice();
        byEpmd.filter(at -> !at.equals(own))
                .ifPresent(at -> ordinary.add(ports.identify("port by epmd", at, advice)));
        boolean isOrdinaryToo = prober.answer().isPresent();
        Optional<CheckResult> relay =
                prober.byRelay()
                        .map(at ->
                                ports.identify("relay", at, "check the log of this host's peer"));
        for (CheckResult step : ordinary) {
            if (!step.isOk() && relay.filter(CheckResult::isOk).isPresent()) {
                results.note(
                        step.step(),
                        step.text(),
                        "this affects only nodes without the Erlang client");
            } else {
                results.add(step);
            }
        }
        ContainerCheck container = new ContainerCheck(known.entry().orElseThrow(), ports, results);
        relay.ifPresentOrElse(
                it -> container.throughRelay(it, isOrdinaryToo),
                () -> container.directly(own, known.isRegisteredHere()));
    }

    /// Whether this host's peer stands in for the epmd of the node's host.
    private boolean leadsToThisPeer() {
        return known.usesMeshHost() || host.address().filter(HostAliases::isAlias).isPresent();
    }

    /// Detects a relay: epmd returned another port than the node registered. Other nodes then
    /// connect through the relay, so the node's own port does not matter.
    private boolean isRelayed() {
        if (byEpmd.isEmpty() || known.entry().isEmpty() || known.isMapped()) {
            return false;
        }
        NodeEntry entry = known.entry().get();
        boolean isHere = byEpmd.get().getAddress().isLoopbackAddress();
        return (isHere || entry.state() == NodeEntry.State.UP)
                && byEpmd.get().getPort() != entry.port();
    }

    private void reportPortMismatch(int ofMesh, int ofEpmd) {
        results.wrong(
                "agreement",
                "the mesh says port %d, but the epmd on its host says %d".formatted(ofMesh, ofEpmd),
                "if the mapping is out of date: 'epmesh remove-node %s'".formatted(node));
    }

    /// Checks the address of the node's mapping, and returns the advice to give if its port does
    /// not answer.
    private String reportMapping() {
        String usual =
                "start the node on this port, open it to this host, or correct the mapping:"
                        + " 'epmesh add-node %s HOST:PORT', 'epmesh remove-node %s'"
                                .formatted(node, node);
        return new MappingAddresses(prober.epmdPort, known.peers(), inspector, results)
                .ofNode(node)
                .orElse(usual);
    }

    private String relayAdvice() {
        return "the peer on %s has relay = all: open its cable-ports to this host in the firewall,"
                        .formatted(node.host())
                + " instead of the nodes' own ports";
    }

    /// The advice for a registered node whose port does not answer.
    private String refusedAdvice() {
        String listen = "let the node listen on that address (inet_dist_use_interface)";
        String range = " (inet_dist_listen_min and _max fix its number)";
        if (known.hasContainerAddress()) {
            return "it runs in another network, such as a container's: publish the"
                    + " port under the same number, or "
                    + listen;
        }
        if (known.isRegisteredHere()) {
            return known.address().filter(inspector::isOwn).isPresent()
                    ? listen + "; if it runs in another network, publish its port"
                    : ("that is not an address of this host: behind NAT, forward"
                                    + " the port%s, and check from another host; otherwise correct"
                                    + " advertise")
                            .formatted(range);
        }
        Optional<InetAddress> gossip = known.gossipOfOwner().map(InetSocketAddress::getAddress);
        String open =
                "open the port to this host, or forward it if that host is behind NAT%s, and %s"
                        .formatted(range, listen);
        return gossip.isEmpty() || gossip.equals(known.address())
                ? open + "; behind NAT, also set advertise there to the public address"
                : ("if this host reaches that one only at %1$s, set advertise ="
                                + " %1$s for its peer; %2$s")
                        .formatted(Addresses.text(gossip.get()), open);
    }
}
