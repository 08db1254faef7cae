package io.epmesh.doctor;

import io.epmesh.api.config.AddressSelector;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.Obstacle;
import io.epmesh.api.config.Setting;
import io.epmesh.api.report.Words;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.inspection.PortOccupant;
import io.epmesh.doctor.peers.PeerCheck;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.NaturalOrder;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.Scope;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/// Checks this host: its peer's configuration, whether the peer runs, and whether it reaches the
/// other peers. Not thread-safe.
final class HostCheck {
    private final Configuration configuration;
    private final List<Setting> next;
    private final List<Obstacle> obstacles;
    private final Inspector inspector;
    private final CheckResults results = new CheckResults();

    /// @param next the settings that the next start would use
    /// @param obstacles what keeps the running peer from restarting with those settings
    HostCheck(
            Configuration configuration,
            List<Setting> next,
            List<Obstacle> obstacles,
            Inspector inspector) {
        this.configuration = configuration;
        this.next = List.copyOf(next);
        this.obstacles = List.copyOf(obstacles);
        this.inspector = inspector;
    }

    List<CheckResult> run() {
        PortOccupant occupant = inspector.atPort(configuration.epmd().port());
        // Report unreachable relay ports first, because they may cause other failures.
        List<PeerEntry> peers = occupant.peers();
        List<ClosedRelayPort> closed = ClosedRelayPort.among(peers, inspector);
        closed.forEach(it -> results.add(it.result(configuration.relay().isOn())));
        AddressChoice addresses = new AddressChoice(configuration, occupant);
        PeerCheck peerCheck = new PeerCheck(addresses.effective(), inspector, results);
        HostFiles files = new HostFiles(configuration, occupant.self().map(PeerEntry::id), results);
        settings();
        if (!(occupant instanceof PortOccupant.Peer)) {
            next.forEach(this::nextAddress);
        }
        names(occupant);
        files.run();
        addresses.report(results);
        peerCheck.seeds(peers);
        if (!reportsPeerElsewhere(occupant)) {
            epmdPort(occupant);
            gossipPort();
        }
        new DotlessHosts(inspector, results).checkHost();
        if (occupant instanceof PortOccupant.Peer peer) {
            exposure(peer);
            NodeOwners owners = new NodeOwners(peer.peers());
            results.attempt("conflict", new NameConflicts(owners, inspector, results)::run);
            results.attempt("mapping", () -> mappings(peer));
            results.attempt(
                    "port-base", new PortBaseCheck(configuration, owners, inspector, results)::run);
            results.attempt(
                    "node-tls", new TlsCheck(configuration, owners, inspector, results)::run);
            results.attempt(
                    "container", new UnreachableContainers(owners, inspector, results)::run);
            new CablePorts(configuration, inspector, results).run();
            results.attempt("relay", this::relay);
            peerCheck.run(peer);
            var hosts = new UnreachableHosts(inspector, results);
            results.attempt("unreachable hosts", () -> hosts.check(peers, closed));
            results.attempt("peer", () -> PeerFindings.report(inspector.readiness(), results));
            results.attempt(
                    "cluster", () -> PeerFindings.splits(inspector.nodes(Scope.LOCAL), results));
            results.attempt("networks", this::namespaces);
        }
        return results.all();
    }

    /// Finds a configuration that changed after the peer started, or a peer started without it.
    private void settings() {
        List<Setting> changed = configuration.changesIn(next);
        String advice = restartAdvice();
        for (Setting setting : changed) {
            String now = configuration.value(ConfigurationKey.of(setting.key()).orElseThrow());
            results.wrong(
                    "configuration",
                    "%s is '%s' in %s, but '%s' in the running peer"
                            .formatted(setting.key(), setting.value(), setting.origin(), now),
                    advice);
        }
        obstacles.forEach(this::report);
    }

    private String restartAdvice() {
        if (obstacles.stream().anyMatch(it -> it.kind() == Obstacle.Kind.ERROR)) {
            return "do not restart the peer until 'epmesh config check' passes: see below";
        }
        return (obstacles.isEmpty() ? "" : "read below what was not checked, and only then ")
                + "restart the peer, unless flags or the environment set its value: 'systemctl"
                + " restart epmesh', or without systemd SIGTERM and a new start";
    }

    private void report(Obstacle obstacle) {
        String step = obstacle.subject().isEmpty() ? "configuration" : obstacle.subject();
        switch (obstacle.kind()) {
            case ERROR ->
                    results.wrong(
                            step,
                            obstacle.text(),
                            obstacle.subject().isEmpty()
                                    ? "correct it: no peer can start with this configuration"
                                    : "before a restart, change %s or remove the cause"
                                            .formatted(step));
            case DENIED -> results.skipped(step, "not checked: " + obstacle.text(), "");
            case WARNING -> results.skipped(step, obstacle.text(), "");
        }
    }

    /// Reports a setting for the next start that names an interface or network in which this host
    /// has no address. A running peer checks its current settings itself.
    private void nextAddress(Setting setting) {
        if (AddressSelector.lacksMatch(setting)) {
            results.wrong(
                    setting.key(),
                    "this host has no address in %s, so the peer would not join its mesh"
                            .formatted(setting.value()),
                    "bring that interface or network up, or correct " + setting.key());
        }
    }

    /// Reports a peer that runs at another EPMD port, since a second one would conflict with it.
    private boolean reportsPeerElsewhere(PortOccupant occupant) {
        if (!(occupant instanceof PortOccupant.Nothing || occupant instanceof PortOccupant.Epmd)) {
            return false;
        }
        Optional<Integer> other =
                inspector.portOfPeer(configuration.dataDir(), configuration.gossip().port());
        other.ifPresent(port ->
                results.wrong(
                        "epmd port",
                        "%s answers on port %d, but a peer runs on port %d"
                                .formatted(
                                        occupant instanceof PortOccupant.Epmd
                                                ? "an epmd"
                                                : "nothing",
                                        configuration.epmd().port(),
                                        port),
                        "check it with 'epmesh doctor --epmd-port %1$d', and give its nodes ERL_EPMD_PORT=%1$d; under systemd, ListenStream of epmesh.socket sets that port; a second peer needs its own ports and data-dir"
                                .formatted(port)));
        return other.isPresent();
    }

    private void epmdPort(PortOccupant occupant) {
        String step = "epmd port";
        int port = configuration.epmd().port();
        switch (occupant) {
            case PortOccupant.Peer _ -> results.ok(step, "a peer answers on port " + port);
            case PortOccupant.Epmd(int _, var program) when program.isPresent() ->
                    results.wrong(
                            step,
                            "%s is using port %d with its own epmd".formatted(program.get(), port),
                            "a peer cannot take that over: stop the program, start the peer, and start the program again without its epmd");
            case PortOccupant.Epmd(int names, _) ->
                    results.wrong(
                            step,
                            "an epmd is using port %d (registered nodes: %d)"
                                    .formatted(port, names),
                            "start the peer with 'epmesh takeover', which keeps the names; if"
                                    + " systemd has an epmd.socket, stop that first");
            case PortOccupant.Unidentified(String reason) ->
                    results.failed(
                            step,
                            "port %d answers EPMD requests, but no others: %s"
                                    .formatted(port, reason),
                            "the peer there is very busy, or hangs: try again, and check its log");
            case PortOccupant.OtherProgram() ->
                    results.wrong(
                            step,
                            "port %d accepts connections, but does not answer like epmd"
                                    .formatted(port),
                            "find the program ('ss -ltnp sport = :%d') and stop it; if it is"
                                            .formatted(port)
                                    + " a peer, it hangs: check its log, and restart it; if it is"
                                    + " systemd with epmesh.socket, 'journalctl -u epmesh' says"
                                    + " why no peer runs");
            case PortOccupant.Nothing(String reason) ->
                    results.wrong(
                            step,
                            "nothing answers on port %d: %s".formatted(port, reason),
                            "start the peer: 'systemctl start epmesh', or 'epmesh start'");
        }
    }

    /// Checks that this host's name resolves. Remote nodes without the Erlang client need that to
    /// reach the nodes here.
    private void names(PortOccupant occupant) {
        String host = configuration.host().names().getFirst();
        List<InetAddress> addresses = inspector.resolve(host);
        if (addresses.isEmpty() && occupant.peers().stream().allMatch(PeerEntry::self)) {
            results.ok(
                    "host name",
                    "'%s' does not resolve, but nodes on a single host do not need it"
                            .formatted(host));
        } else if (addresses.isEmpty()
                && occupant instanceof PortOccupant.Peer peer
                && peer.dns().isPresent()) {
            results.note(
                    "host name",
                    "the system does not resolve '%s', so only the mesh knows it".formatted(host),
                    "on other hosts, " + Words.USE_CLIENT);
        } else if (addresses.isEmpty()) {
            results.wrong(
                    "host name",
                    "'%s' does not resolve".formatted(host),
                    "add it to DNS, set host-name to the name that the nodes use, or "
                            + Words.USE_CLIENT);
        } else if (addresses.stream().noneMatch(inspector::isOwn)) {
            results.wrong(
                    "host name",
                    "'%s' is %s, which is not an address of this host"
                            .formatted(host, addresses.getFirst().getHostAddress()),
                    "correct DNS or the hosts file; behind NAT, set advertise to the public address"
                            + " and ignore this");
        } else {
            results.ok("host name", "'%s' is this host".formatted(host));
        }
    }

    /// Finds a second peer on this host, or an epmd-port that is also the gossip-port.
    private void gossipPort() {
        if (!configuration.gossip().dialsPeers()) {
            return; // the JGroups stack configures its own ports
        }
        int port = configuration.gossip().port();
        int epmd = configuration.epmd().port();
        Optional<String> other = inspector.otherListener(port, epmd);
        if (port != 0 && port == epmd) {
            results.wrong(
                    "gossip-port",
                    "gossip-port and epmd-port are both %d, so this peer cannot join a mesh"
                            .formatted(port),
                    "set another gossip-port, the same on all hosts");
        } else if (other.isPresent()) {
            results.wrong(
                    "gossip-port",
                    "%s is using port %d, so this peer cannot join a mesh"
                            .formatted(other.get(), port),
                    "stop it, or set another gossip-port or port-base; a second peer on one host"
                            + " also needs another epmd-port, http and data-dir");
        }
    }

    private void exposure(PortOccupant.Peer peer) {
        new EpmdExposure(
                        configuration.epmd(), inspector.bound(configuration.epmd().port()), results)
                .run(peer);
        Configuration.Gossip gossip = configuration.gossip();
        if (gossip.key().isEmpty() && !gossip.address().isLoopbackAddress()) {
            results.hardening(
                    "insecure-gossip",
                    "any host that can reach port %d can read and change the names of the mesh"
                            .formatted(gossip.port()),
                    "create a key with 'epmesh keys new FILE', copy it to all hosts, and set"
                            + " key-file");
        }
    }

    private void mappings(PortOccupant.Peer peer) {
        MappingAddresses addresses = new MappingAddresses(peer.peers(), inspector, results);
        if (inspector.mappings().size() >= Inspector.NEWEST_MAPPINGS) {
            results.skipped(
                    "mapping",
                    "only the newest %d mappings were checked".formatted(Inspector.NEWEST_MAPPINGS),
                    "'epmesh doctor NODE' checks the mapping of any node");
        }
        addresses.ofMesh();
        List<MappingEntry> used = addresses.usedHere();
        if (!used.isEmpty()) {
            new MappingPorts(inspector, results).check(used, inspector.nodes(Scope.MESH));
        }
    }

    private void relay() {
        new Restarts(inspector.cables(), results)
                .ofHost(configuration.host().names().getFirst(), configuration.relay().isOn());
    }

    /// Reports unregistered nodes in other network namespaces. Such nodes have their own loopback
    /// interface, where they do not find the peer.
    private void namespaces() {
        List<String> unknown =
                inspector.nodesElsewhere().stream()
                        .filter(it -> it.name().isEmpty() || !inspector.isKnown(it.name()))
                        .map(it ->
                                (it.name().isEmpty() ? "without a name" : it.name())
                                        + " (process "
                                        + it.process()
                                        + ")")
                        .sorted(NaturalOrder.TEXTS)
                        .toList();
        if (!unknown.isEmpty()) {
            results.note(
                    "networks",
                    "nodes on this host run in another network namespace, as in a container, and no"
                            + " peer knows them: "
                            + String.join(", ", unknown),
                    "ignore this if they do not belong to this mesh. A node usually registers"
                            + " only on its own loopback: run a peer in its"
                            + " network, or the node in the host's; with 'epmesh"
                            + " env --client' it can"
                            + " register here: set register-allow to its network, and EPMESH_PEER"
                            + " to an address of this host");
        }
    }
}
