package io.epmesh.doctor;

import io.epmesh.api.config.HostAliases;
import io.epmesh.api.config.ReportedSettings;
import io.epmesh.api.report.Words;
import io.epmesh.base.network.Addresses;
import io.epmesh.doctor.inspection.EpmdResolution;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.inspection.PortOccupant.Peer;
import io.epmesh.doctor.inspection.QueryException;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.doctor.report.Report;
import io.epmesh.epmd.handshake.Cookie;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.Scope;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Checks both routes to a node, from its name to the handshake at its port. An ordinary node,
/// meaning one without epmesh's Erlang client, asks the epmd on the target's host. A node with the
/// client asks its peer for the route, and so does this check. Not thread-safe.
final class NodeCheck {
    private final FullName node;
    private final MeshKnowledge known;

    /// The entries of the name, if a caller on this host uses none of them.
    private final List<NodeEntry> unused;

    private final RouteProber prober;
    private final Inspector inspector;
    private final CheckResults results;
    private final HostLookup.Resolved host;
    private final Optional<InetSocketAddress> byEpmd;
    private final Optional<InetSocketAddress> byClient;
    private final boolean hasRemotePeer;
    private final boolean isLocalNode;

    private NodeCheck(FullName node, Inspector inspector, CheckResults results) {
        this.node = node;
        this.inspector = inspector;
        this.results = results;
        MeshKnowledge listed = MeshKnowledge.ask(node, inspector);
        EpmdResolution ordinary = new EpmdResolution(node, inspector.epmdPort(), inspector);
        MeantNode meant = new MeantNode(listed, ordinary, inspector);
        known = listed.with(meant.entry());
        unused = known.entry().isEmpty() ? meant.all().toList() : List.of();
        prober = new RouteProber(node, known.entry(), ordinary, inspector);
        host = new HostLookup(node.host(), inspector).run(prober.ordinary, known);
        byEpmd = host.address().flatMap(prober.ordinary::byEpmd);
        byClient =
                known.entry().equals(listed.entry())
                        ? known.peer().flatMap(_ -> prober.byClient())
                        : prober.byMesh().findFirst();
        hasRemotePeer = inspector.hasRemotePeer();
        isLocalNode = known.isRegisteredHere() && !hasRemotePeer;
    }

    static Report run(FullName node, Optional<Cookie> cookie, Inspector inspector) {
        CheckResults results = new CheckResults();
        try {
            NodeCheck check = new NodeCheck(node, inspector, results);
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
        new MeshLookup(node, inspector, results).report(known, unused, byEpmd, isOutsideMesh);
        if (isOutsideMesh && inspector.isForwarded()) {
            results.wrong(
                    PortCheck.ROUTE,
                    "EPMESH_VIA leads only to nodes that the mesh knows",
                    "unset the variable, or run " + Words.addNode(node) + " on a peer's host");
        }
        addOrdinary(host.result());
        known.entry()
                .filter(it -> it.peer().isPresent() && !isLocalNode)
                .flatMap(it ->
                        isCarried() ? relaysNetwork() : it.networkChoice(prober.ordinary.hosts()))
                .ifPresent(text -> results.add(CheckResult.ok("network", text)));
        EpmdLookup epmd = new EpmdLookup(prober, known, inspector);
        host.address().map(epmd::at).ifPresent(this::addOrdinary);
        String advice = known.isMapped() ? reportMapping() : refusedAdvice();
        Optional<InetSocketAddress> direct =
                isCarried() ? reportCarried(ports) : byClient.map(at -> onThisHost().orElse(at));
        Optional<CheckResult> own =
                direct.map(at -> ports.identify("distribution port", at, advice));
        // Behind the relay of its host, ordinary nodes do not need the node's own port.
        boolean isOptional = isRelayed() && !expectsClient() && !known.hasContainerAddress();
        own.map(it -> isOptional && !it.isOk() ? onlyFor("with", it) : it).ifPresent(results::add);
        if (byClient.isEmpty()
                && !known.isMapped()
                && known.entry().filter(it -> it.port() != 0).isPresent()) {
            results.wrong("route", "the peer gives no usable route", "check the peer's log");
        }
        reportPortByEpmd(ports, direct, own.filter(it -> !it.isOk()).isPresent(), advice);
        if (known.hasContainerAddress() && !known.usesMeshHost()) {
            reportContainer(own);
        }
        ports.checkRequirements(
                known.peer().isPresent() && !hasRemotePeer
                        ? inspector.nodes(Scope.LOCAL)
                        : List.of());
    }

    /// Says which network the relays use, if the node's name resolves into another.
    private Optional<String> relaysNetwork() {
        List<InetAddress> named =
                prober.ordinary.hosts().stream().filter(it -> !it.isLoopbackAddress()).toList();
        return known.gossipOfOwner()
                .map(InetSocketAddress::getAddress)
                .filter(it -> known.owner().anyMatch(owner -> owner.relayPort() != 0))
                .filter(it -> !named.isEmpty() && !named.contains(it))
                .map(it ->
                        "%s resolves to %s, but the relay carries connections over the peers' network, to %s"
                                .formatted(
                                        node.host(),
                                        Addresses.text(named.getFirst()),
                                        Addresses.text(it)));
    }

    /// The local address at which the Erlang client reaches a node of this host, if it differs from
    /// the advertised address.
    private Optional<InetSocketAddress> onThisHost() {
        return known.entry()
                .filter(_ -> isLocalNode)
                .flatMap(entry ->
                        entry.localAddress()
                                .flatMap(Addresses::parse)
                                .map(it -> new InetSocketAddress(it, entry.port())));
    }

    /// Reports an unreachable relay port on the node's host. This runs first, because it may
    /// explain later failures. Returns the port's address if the route to the node needs it.
    private Optional<InetSocketAddress> reportClosedRelay() {
        List<PeerEntry> owner = hasRemotePeer ? List.of() : known.owner().toList();
        Optional<ClosedRelayPort> closed =
                ClosedRelayPort.among(owner, inspector).stream()
                        .filter(_ -> !isCarried() || !answers(byClient.orElseThrow()))
                        .findAny();
        boolean isNeeded = isCarried() || leadsToThisPeer();
        closed.ifPresent(it -> results.add(it.result(isNeeded)));
        return closed.filter(_ -> isNeeded).map(ClosedRelayPort::address);
    }

    private boolean answers(InetSocketAddress at) {
        return prober.reasonToSkip().isEmpty() && prober.dial(at).mayBeNode();
    }

    /// Whether the route of the Erlang client leads through the peers, and not to the node's port.
    private boolean isCarried() {
        int own = known.entry().map(NodeEntry::port).orElse(0);
        return byClient.filter(it -> it.getAddress().isLoopbackAddress() && it.getPort() != own)
                .isPresent();
    }

    /// Whether the setup is one for nodes with the Erlang client. The mesh host and `relay = all`
    /// also serve ordinary nodes.
    private boolean expectsClient() {
        var settings = new ReportedSettings(known.peer().map(Peer::settings).orElse(List.of()));
        boolean needsClient =
                !known.usesMeshHost() && (!settings.relaysAll() || known.hasContainerAddress());
        return byClient.isPresent()
                && (inspector.shellHasClient() || hasRemotePeer || (isCarried() && needsClient));
    }

    private void addOrdinary(CheckResult step) {
        results.add(expectsClient() && !step.advice().isEmpty() ? onlyFor("without", step) : step);
    }

    private static CheckResult onlyFor(String withOrWithout, CheckResult step) {
        String advice = "this affects only nodes %s the Erlang client".formatted(withOrWithout);
        return new CheckResult(step.step(), true, step.isChecked(), step.text(), advice);
    }

    /// Checks the route through the peers. If it fails and this host's peer dials the node itself,
    /// returns the node's own port, whose reply shows the reason.
    private Optional<InetSocketAddress> reportCarried(PortCheck ports) {
        boolean isRelayed = !isLocalNode && known.owner().anyMatch(it -> it.relayPort() != 0);
        String advice =
                "unless a cut is shown, the node may be suspended, or listen only on loopback (inet_dist_use_interface)"
                        + (isRelayed ? "; run this check where the node's own peer runs" : "");
        CheckResult reached = ports.throughPeers(byClient.orElseThrow(), advice);
        results.add(reached);
        return onThisHost()
                .or(() -> prober.byMesh().findFirst())
                .filter(_ -> !reached.isOk() && !isRelayed);
    }

    /// Checks the port that epmd gives, unless it has been checked as the node's own.
    private void reportPortByEpmd(
            PortCheck ports, Optional<InetSocketAddress> own, boolean hasFailed, String advice) {
        if (isRelayed()) {
            addOrdinary(ports.identify("relay", byEpmd.orElseThrow(), relayAdvice()));
            return;
        }
        // If a mapped node answers, a different port from epmd belongs to a relay and is not a
        // mismatch. If the node does not answer, this host's relay cannot reach it either, so that
        // check is skipped.
        boolean isBrokenAnyway = known.isMapped() && hasFailed && leadsToThisPeer();
        if (byEpmd.isPresent() && !byEpmd.equals(own) && !isBrokenAnyway) {
            int port = byEpmd.get().getPort();
            own.filter(at -> at.getPort() != port && (hasFailed || !known.isMapped()))
                    .ifPresent(at -> reportPortMismatch(at.getPort(), port));
            addOrdinary(ports.identify("port by epmd", byEpmd.get(), advice));
        }
    }

    /// Explains the route to a node whose address may be valid only on its container's host.
    ///
    /// @param own the result for that address, if it was dialled
    private void reportContainer(Optional<CheckResult> own) {
        if (own.isEmpty()
                && byEpmd.filter(this::answers).isEmpty()
                && prober.answer().isPresent()) {
            results.note(
                    "container",
                    "nodes with the Erlang client connect through the peers",
                    "from other networks, nodes without it find no epmd in a container: they need 'epmesh env --forward' if the node has its container's host name, or relay = all there if it has its host's");
        }
        List<String> remedies =
                Stream.concat(
                                known.peers().stream().filter(it -> it.self() && !isCarried()),
                                known.owner().filter(it -> it.relayPort() == 0))
                        .distinct()
                        .map(it ->
                                it.relayPort() != 0 && hasRemotePeer
                                        ? "add this host to register-allow on " + it.name()
                                        : "set relay = module on " + it.name())
                        .toList();
        if (!remedies.isEmpty() && own.filter(it -> !it.isOk() || isLocalNode).isPresent()) {
            results.add(
                    new CheckResult(
                            "container",
                            isLocalNode,
                            "%s is not an address of the node's host; other hosts cannot reach it if it is in a bridge network, or behind NAT without a forwarded port"
                                    .formatted(known.entry().orElseThrow().address()),
                            "%s, so that the peers carry the connections of nodes with the Erlang client; or name the node by its host's address, and publish its port under the same number"
                                    .formatted(String.join(", and ", remedies))));
        }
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
                "if the mapping is out of date: " + Words.removeNode(node));
    }

    /// Checks the address of the node's mapping, and returns the advice to give if its port does
    /// not answer.
    private String reportMapping() {
        String usual =
                "start the node on this port, open it to this host, or correct the mapping: %s, %s"
                        .formatted(Words.addNode(node), Words.removeNode(node));
        return new MappingAddresses(known.peers(), inspector, results).ofNode(node).orElse(usual);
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
        if (known.hasContainerAddress() || (isCarried() && isLocalNode)) {
            return listen + (isCarried() ? "" : ", and open its port to this host");
        }
        if (known.address().filter(RouteProber::isIpv6).isPresent()) {
            return ("a node listens on IPv6 only with -proto_dist inet6_tcp or inet6_tls;"
                            + " if it has that flag, %s, and open its port")
                    .formatted(listen);
        }
        if (isLocalNode) {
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
