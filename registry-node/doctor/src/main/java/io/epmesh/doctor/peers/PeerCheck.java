package io.epmesh.doctor.peers;

import io.epmesh.api.config.AddressSelector;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.SoftwareVersion;
import io.epmesh.api.report.Status;
import io.epmesh.api.report.Status.Measurement;
import io.epmesh.api.report.Status.PeerRef;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.HostPort;
import io.epmesh.base.system.ShellLine;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.inspection.Inspector.KeyResult;
import io.epmesh.doctor.inspection.PortOccupant;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.gossip.discovery.JoinProblem;
import io.epmesh.gossip.discovery.JoinTarget;
import io.epmesh.names.NaturalOrder;
import io.epmesh.names.PeerEntry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Checks whether this host's peer can join, reach and agree with the others. Not thread-safe.
public record PeerCheck(Configuration configuration, Inspector inspector, CheckResults results) {
    /// The largest accepted difference between clocks. Clocks that follow a time server differ by
    /// much less.
    private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(1);

    /// Checks whether the peers in `join` would accept this one.
    ///
    /// @param peers those that this host's peer lists; none if it is down
    public void seeds(List<PeerEntry> peers) {
        List<JoinTarget> left = targets(it -> hasLeft(it, peers));
        for (JoinTarget target : left) {
            results.note(
                    "join " + target.label(),
                    "has left the mesh",
                    "replace it in join with a host that stays, and restart this peer");
        }
        if (!configuration.gossip().dialsPeers()) {
            return; // the JGroups stack does the discovery, and the peer reports its problems
        }
        Optional<Path> key = configuration.gossip().keyFile().filter(Files::isReadable);
        for (JoinTarget target : targets(it -> !left.contains(it))) {
            switch (target) {
                case JoinTarget.Peer(String host, int port, var other) ->
                        seed(host, port, other, key);
                case JoinTarget.DnsName(String name, int port, var other) ->
                        seed(name, port, other, key);
                // Only the peer queries these targets; see joinProblems.
                case JoinTarget.Service _,
                        JoinTarget.Directory _,
                        JoinTarget.Database _,
                        JoinTarget.Multicast _ -> {}
            }
        }
    }

    private List<JoinTarget> targets(Predicate<JoinTarget> which) {
        return configuration.gossip().join().stream().filter(which).toList();
    }

    /// Whether a target is a host whose peer has left the mesh, and has no successor.
    private boolean hasLeft(JoinTarget target, List<PeerEntry> peers) {
        if (!(target instanceof JoinTarget.Peer(String host, _, _))
                || peers.stream().noneMatch(it -> it.state() == PeerEntry.State.LEFT)) {
            return false;
        }
        List<String> addresses = inspector.resolve(host).stream().map(Addresses::text).toList();
        List<PeerEntry> named =
                peers.stream()
                        .filter(it ->
                                it.hosts().contains(host)
                                        || addresses.stream().anyMatch(it::announces))
                        .toList();
        return !named.isEmpty()
                && named.stream().allMatch(it -> it.state() == PeerEntry.State.LEFT);
    }

    private void seed(String host, int port, OptionalInt otherPort, Optional<Path> key) {
        String step = "join " + host;
        List<InetAddress> addresses = inspector.resolve(host);
        if (addresses.isEmpty()) {
            results.wrong(step, "'%s' does not resolve".formatted(host), "correct join, or DNS");
            return;
        }
        Optional<InetAddress> remote =
                addresses.stream().filter(it -> !isSelf(it, port)).findFirst();
        if (remote.isEmpty()) {
            ownSeed(step, addresses);
            return;
        }
        InetSocketAddress gossip = new InetSocketAddress(remote.get(), port);
        KeyResult answer = inspector.checkKey(gossip, key);
        // Try the alternative port if the first is unreachable or ignores the TLS handshake. In the
        // latter case an Erlang node may be using the first port.
        if (otherPort.isPresent()
                && (answer == KeyResult.UNREACHABLE
                        || (answer == KeyResult.SILENT && key.isPresent()))) {
            InetSocketAddress other = new InetSocketAddress(remote.get(), otherPort.getAsInt());
            KeyResult second = inspector.checkKey(other, key);
            if (second != KeyResult.UNREACHABLE) {
                report(step, other, second, key);
                return;
            }
        }
        report(step, gossip, answer, key);
    }

    /// Whether the address and port belong to this peer. If this peer is bound to loopback, a
    /// second peer may use the same port at another local address.
    private boolean isSelf(InetAddress address, int port) {
        Configuration.Gossip own = configuration.gossip();
        boolean staysOnLoopback = own.address().isLoopbackAddress() && !awaitsAddress();
        return port == own.port()
                && inspector.isOwn(address)
                && (address.equals(own.address()) || !staysOnLoopback);
    }

    private boolean awaitsAddress() {
        return configuration.settings().stream().anyMatch(AddressSelector::lacksMatch);
    }

    private void ownSeed(String step, List<InetAddress> addresses) {
        Configuration.Gossip own = configuration.gossip();
        if (own.follows()
                || awaitsAddress()
                || addresses.contains(own.address())
                || addresses.stream().allMatch(InetAddress::isLoopbackAddress)) {
            results.ok(step, "is this host");
        } else {
            results.note(
                    step,
                    "is this host at %s, but its peer listens on %s"
                            .formatted(
                                    Addresses.text(addresses.getFirst()),
                                    Addresses.text(own.address())),
                    "if other hosts join by that name, set gossip-address to its address");
        }
    }

    private void report(
            String step, InetSocketAddress gossip, KeyResult answer, Optional<Path> key) {
        if (gossip.getPort() == Configuration.EPMD_PORT && answer != KeyResult.SAME) {
            results.wrong(
                    step, "no peer gossips at " + Addresses.text(gossip), JoinProblem.NOT_EPMD);
            return;
        }
        if (key.isEmpty() && answer != KeyResult.UNREACHABLE) {
            if (configuration.gossip().key().isPresent()) {
                results.skipped(
                        step,
                        "is reachable; its key was not checked, since doctor cannot read this host's",
                        "");
            } else if (answer == KeyResult.SILENT) {
                results.ok(step, "is reachable");
            } else {
                results.wrong(
                        step,
                        "has a key-file, but this host has none",
                        "copy that file to this host, and set key-file to it");
            }
            return;
        }
        switch (answer) {
            case SAME -> results.ok(step, "has the same key");
            case OTHER -> results.wrong(step, "has a different key", OtherKeys.ADVICE);
            case SILENT ->
                    results.wrong(
                            step,
                            "port %d of %s accepts connections, but does not respond to this key"
                                    .formatted(
                                            gossip.getPort(), gossip.getAddress().getHostAddress()),
                            "try again, since the peer there may be busy; if this persists, it has"
                                    + " no key-file or hangs: run 'epmesh doctor' there");
            case UNREACHABLE ->
                    results.wrong(
                            step,
                            "port %d of %s cannot be reached"
                                    .formatted(
                                            gossip.getPort(), gossip.getAddress().getHostAddress()),
                            "start the peer there with the same key-file, or open its gossip port"
                                    + " to this host; if that host has several addresses, give it"
                                    + " the same join, or set its gossip-address; if it is gone for"
                                    + " good, replace it in join");
        }
    }

    public void run(PortOccupant.Peer peer) {
        List<PeerEntry> others =
                peer.peers().stream()
                        .filter(each -> !each.self() && each.state() != PeerEntry.State.LEFT)
                        .toList();
        StackCheck stack = new StackCheck(configuration.gossip(), peer, results);
        stack.run();
        List<JoinTarget> left = targets(it -> hasLeft(it, peer.peers()));
        joinProblems(peer.status(), left);
        List<InetSocketAddress> own = ownAddresses(peer);
        if (configuration.gossip().dialsPeers()) {
            checkReachable(others, own, peer.status());
        } else {
            others.forEach(stack::member);
        }
        others.stream()
                .filter(it -> it.state() == PeerEntry.State.UP)
                .flatMap(it -> SoftwareVersion.tooOld(it.name(), it.version()).stream())
                .forEach(it -> results.wrong("version", it, SoftwareVersion.UPGRADE_ADVICE));
        OtherKeys.reportStrangers(others, peer.status(), results);
        DuplicateHostNames.check(peer.peers(), results);
        new PeerNetworks(inspector, results).check(peer.peers());
        peer.self()
                .ifPresent(self ->
                        checkAdvertised(self, others.stream().anyMatch(PeerCheck::isRemote)));
        if (others.isEmpty() && !configuration.gossip().dialsPeers()) {
            stack.alone();
        } else if (others.isEmpty()) {
            alone(own, targets(it -> !left.contains(it)));
        } else {
            convergence(peer.status());
            clocks(peer.status());
        }
    }

    /// Connects to all other peers in parallel, because each peer behind a firewall takes seconds
    /// to time out.
    private void checkReachable(
            List<PeerEntry> others, List<InetSocketAddress> own, Status status) {
        others.stream()
                .gather(
                        Gatherers.mapConcurrent(
                                others.size() + 1, it -> Map.entry(it, connect(it, own))))
                .forEach(it -> checkReachable(it.getKey(), it.getValue(), status));
    }

    /// Where this peer gossips, and the address that it advertises for that. They differ behind
    /// NAT.
    private List<InetSocketAddress> ownAddresses(PortOccupant.Peer peer) {
        Configuration.Gossip gossip = configuration.gossip();
        Optional<InetSocketAddress> advertised =
                peer.self().flatMap(it -> HostPort.parseAddress(it.gossipAddress()));
        return Stream.concat(
                        Stream.of(new InetSocketAddress(gossip.address(), gossip.port())),
                        advertised.stream())
                .toList();
    }

    /// Returns why another peer cannot be reached, if it cannot. Containers on different hosts
    /// often have the same address. That counts as a failure, because the connection would only
    /// reach this peer.
    private Optional<String> connect(PeerEntry other, List<InetSocketAddress> own) {
        Optional<InetSocketAddress> gossip = HostPort.parseAddress(other.gossipAddress());
        return gossip.filter(own::contains).isPresent()
                ? Optional.of("that address leads to this peer itself")
                : gossip.flatMap(inspector::connect);
    }

    /// Adds the problems that the peer reports, except for targets that [#seeds] has reported.
    private void joinProblems(Status status, List<JoinTarget> left) {
        List<String> faulty =
                results.all().stream().filter(it -> !it.isOk()).map(CheckResult::step).toList();
        for (JoinProblem problem : status.joinProblems()) {
            String step = "join " + problem.target();
            if (!faulty.contains(step)
                    && left.stream().map(JoinTarget::label).noneMatch(problem.target()::equals)) {
                results.wrong(step, problem.text(), problem.advice());
            }
        }
        for (JoinTarget target : configuration.gossip().join()) {
            String step = "join " + target.label();
            if (configuration.gossip().stack().isEmpty()
                    && results.all().stream().map(CheckResult::step).noneMatch(step::equals)) {
                results.ok(step, "the peer reports no problem");
            }
        }
    }

    /// @param failure why the gossip port of `other` cannot be reached; empty if it can
    private void checkReachable(PeerEntry other, Optional<String> failure, Status status) {
        String step = "peer " + other.name();
        if (other.state() == PeerEntry.State.QUARANTINED) {
            StackCheck.quarantined(step, results);
            return;
        }
        boolean isSilent = status.silent().stream().anyMatch(it -> it.id().equals(other.id()));
        if (HostPort.parseAddress(other.gossipAddress()).isEmpty()) {
            results.wrong(step, "advertises no usable address", "correct gossip-advertise there");
        } else if (OtherKeys.has(other, status)) {
            results.wrong(step, "has a different key", OtherKeys.ADVICE);
        } else if (failure.isPresent() && other.state() == PeerEntry.State.UP && !isSilent) {
            results.note(
                    step,
                    "is up, but %s cannot be reached from here: %s"
                            .formatted(other.gossipAddress(), failure.get()),
                    "gossip uses connections that the peer there opens, or goes through other"
                            + " peers; for a direct connection open its gossip port, or correct"
                            + " gossip-advertise");
        } else if (failure.isPresent()) {
            results.silent(
                    other,
                    step,
                    "%s cannot be reached from here: %s"
                            .formatted(other.gossipAddress(), failure.get()),
                    "start the peer there; if it is running, open its gossip port to this host, or correct"
                            + " gossip-advertise there; if it is gone for good: "
                            + ShellLine.advice("epmesh forget", other.id().substring(0, 8)));
        } else if (other.state() == PeerEntry.State.ORPHANED) {
            results.silent(
                    other,
                    step,
                    "is not answering, although %s accepts connections"
                            .formatted(other.gossipAddress()),
                    "run 'epmesh doctor' there to see whether it can reach this host's gossip port;"
                            + " if it can, the peer hangs: check its log");
        } else if (isSilent) {
            results.wrong(
                    step,
                    "did not answer in time, although %s accepts connections"
                            .formatted(other.gossipAddress()),
                    "try again; if this stays, check its log and the load of its host");
        } else {
            results.ok(step, "is up, and reachable at " + other.gossipAddress());
        }
    }

    /// Checks the addresses that this host advertises.
    private void checkAdvertised(PeerEntry self, boolean hasRemotePeers) {
        if (hasRemotePeers && self.advertise().stream().allMatch(PeerCheck::isLoopback)) {
            results.wrong(
                    "advertise",
                    "this host advertises a loopback address for its nodes",
                    "set advertise to the address at which other hosts reach this one");
        }
        Optional<InetAddress> relay =
                HostPort.parseAddress(self.gossipAddress())
                        .filter(_ -> configuration.relay().isOn())
                        .map(InetSocketAddress::getAddress);
        for (String address : self.advertise()) {
            Addresses.parse(address)
                    .map(it -> new InetSocketAddress(it, self.epmdPort()))
                    .ifPresent(it -> {
                        if (relay.equals(Optional.of(it.getAddress()))) {
                            checkEpmdNextToRelay(it);
                        } else {
                            checkAdvertised("advertise", "this host's nodes", it);
                        }
                    });
        }
        HostPort.parseAddress(self.gossipAddress())
                .filter(_ -> configuration.gossip().dialsPeers())
                .ifPresent(it -> checkAdvertised("gossip-advertise", "this host's peer", it));
    }

    /// Checks the EPMD port at the relay's address. A closed port is only a note: a peer in a
    /// container need not publish it, since other relays do not use it.
    private void checkEpmdNextToRelay(InetSocketAddress at) {
        if (!inspector.isOwn(at.getAddress()) && inspector.connect(at).isPresent()) {
            results.note(
                    "advertise",
                    "%s does not answer, so other hosts reach this host's nodes only through a relay"
                            .formatted(Addresses.text(at)),
                    "publish that port if nodes without the Erlang client must look them up");
        }
    }

    /// Reports an advertised address that is not local and does not answer. A non-local address
    /// alone is not an error, because the host may be behind NAT.
    private void checkAdvertised(String step, String subject, InetSocketAddress at) {
        Optional<String> failure =
                inspector.isOwn(at.getAddress()) ? Optional.empty() : inspector.connect(at);
        failure.ifPresent(reason ->
                results.wrong(
                        step,
                        "%s, advertised for %s, is not an address of this host, and"
                                        .formatted(at.getAddress().getHostAddress(), subject)
                                + " port %d there does not answer: %s"
                                        .formatted(at.getPort(), reason),
                        "correct %s, or ignore this if it is a public address that cannot be"
                                        .formatted(step)
                                + " reached from inside"));
    }

    private void alone(List<InetSocketAddress> own, List<JoinTarget> targets) {
        boolean hasSeeds =
                targets.stream()
                        .anyMatch(target ->
                                switch (target) {
                                    case JoinTarget.Peer(String host, int port, _) ->
                                            isRemote(host, port, own);
                                    case JoinTarget.DnsName(String name, int port, _) ->
                                            isRemote(name, port, own);
                                    case JoinTarget.Service _,
                                            JoinTarget.Directory _,
                                            JoinTarget.Database _,
                                            JoinTarget.Multicast _ ->
                                            true;
                                });
        boolean isExplained =
                results.all().stream().anyMatch(it -> !it.isOk() && it.step().startsWith("join "));
        if (hasSeeds && isExplained) {
            results.wrong("peers", "no other peer found, although join is set", "see join above");
        } else if (hasSeeds) {
            results.wrong(
                    "peers",
                    "no other peer found, although join is set",
                    "this takes a few seconds after a start; otherwise make sure that"
                            + " mesh-name and key-file are the same on all hosts, and that this"
                            + " host's gossip port is open to them at "
                            + Addresses.text(own.getLast()));
        } else {
            results.ok("peers", "this is the only peer, and join names no other host");
        }
    }

    private boolean isRemote(String host, int port, List<InetSocketAddress> own) {
        return inspector.resolve(host).stream()
                .noneMatch(
                        it -> inspector.isOwn(it) || own.contains(new InetSocketAddress(it, port)));
    }

    private static boolean isRemote(PeerEntry peer) {
        return peer.advertise().stream().anyMatch(address -> !isLoopback(address));
    }

    private static boolean isLoopback(String literal) {
        return Addresses.parse(literal).filter(InetAddress::isLoopbackAddress).isPresent();
    }

    private void convergence(Status status) {
        if (status.converged()) {
            results.ok("agreement", "all peers that are up agree");
        } else {
            results.wrong(
                    "agreement",
                    "the peers disagree, or some do not answer",
                    "'epmesh status' shows which; a change takes a moment to spread, so try again");
        }
    }

    /// Reports clock skew between peers. Skew matters because the later timestamp wins if two peers
    /// map the same node concurrently.
    private void clocks(Status status) {
        List<PeerRef> others =
                status.groups().stream()
                        .flatMap(group -> group.peers().stream())
                        .filter(it ->
                                !it.id().equals(status.self()) && it.measurement().isPresent())
                        .sorted(Comparator.comparing(PeerRef::name, NaturalOrder.TEXTS))
                        .toList();
        boolean ok = true;
        for (PeerRef other : others) {
            Measurement measurement = other.measurement().orElseThrow();
            Duration minSkew =
                    measurement.clockAhead().abs().minus(measurement.roundTrip().dividedBy(2));
            if (minSkew.compareTo(MAX_CLOCK_SKEW) > 0) {
                ok = false;
                results.wrong(
                        "clock of " + other.name(),
                        "is %d ms %s that of this host, give or take %d ms"
                                .formatted(
                                        measurement.clockAhead().abs().toMillis(),
                                        measurement.clockAhead().isNegative()
                                                ? "behind"
                                                : "ahead of",
                                        measurement.roundTrip().toMillis() / 2 + 1),
                        "synchronize both with one time server: if both sides of a partition map a"
                                + " node, the later clock wins, and cuts may end early or late");
            }
        }
        if (ok && !others.isEmpty()) {
            results.ok(
                    "clocks",
                    "all known clocks are within %s s of this one"
                            .formatted(MAX_CLOCK_SKEW.toSeconds()));
        }
    }
}
