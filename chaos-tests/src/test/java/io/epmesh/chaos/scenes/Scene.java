package io.epmesh.chaos.scenes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Two hosts with their names and nodes, and one change. [Dice] draws it.
///
/// @param hasVpn whether the hosts share a second network
/// @param hasLongNames whether the nodes have `-name`, or `-sname`
/// @param hasRelay whether the peers have `relay = module`
/// @param hasSharedPort whether each host has one target at [#SHARED_PORT], where callers with the
///   epmdless library expect all nodes
record Scene(
        boolean hasVpn,
        boolean hasLongNames,
        boolean hasRelay,
        boolean hasSharedPort,
        List<Site> sites,
        List<Target> targets,
        Change change) {

    static final List<Integer> HOSTS = List.of(1, 2);

    static final int SHARED_PORT = 9000;

    Site site(int host, Round round) {
        Site site = sites.get(host - 1);
        return round == Round.AFTER
                        && change instanceof Change.Restart restart
                        && restart.host() == host
                ? site.with(restart.advertise())
                : site;
    }

    boolean hasPeer(int host, Round round) {
        return round == Round.BEFORE
                || !(change.equals(new Change.Stop(host))
                        || change.equals(new Change.StopAndMissRestarts(host)));
    }

    boolean isOffline(int host, Round round) {
        return round == Round.AFTER && change.equals(new Change.LoseAddresses(host));
    }

    boolean isRunning(Target target, Round round) {
        return round == Round.BEFORE || !change.equals(new Change.EndTargets(target.host()));
    }

    boolean restarts(Target target) {
        return change.equals(new Change.RestartTargets(target.host()))
                || change.equals(new Change.StopAndMissRestarts(otherThan(target.host())));
    }

    static int otherThan(int host) {
        return 3 - host;
    }

    int port(Target target, Round round) {
        boolean isFixed = target.isMapped() || target.port() == SHARED_PORT;
        return target.port() + (round == Round.AFTER && restarts(target) && !isFixed ? 50 : 0);
    }

    /// The network that the target's host part leads to on the caller's host, if it resolves there.
    Optional<Network> named(Call call) {
        String host = call.target().hostPart();
        return call.target().isNamedByAddress()
                ? Optional.of(Network.of(host))
                : Optional.ofNullable(sites.get(call.from() - 1).resolver().get(host))
                        .map(Network::of);
    }

    /// Whether the system's resolver hangs on the target's host part.
    boolean waitsForDns(Call call) {
        return call.round() == Round.AFTER
                && change.equals(new Change.SilenceDns(call.from()))
                && named(call).isEmpty();
    }

    Scene withOnly(List<Target> some) {
        return new Scene(hasVpn, hasLongNames, hasRelay, hasSharedPort, sites, some, change);
    }

    /// From each host to each target that its name can mean there.
    List<Call> calls(Round round) {
        return HOSTS.stream()
                .flatMap(from -> targets.stream().map(target -> new Call(round, from, target)))
                .filter(call -> call.isLocal() || !call.target().isNamedByLoopback())
                .toList();
    }

    @Override
    public String toString() {
        List<String> lines = new ArrayList<>();
        lines.add(
                "Host hN has %s in the LAN, where the peers meet%s"
                        .formatted("10.213.77.N", hasVpn ? ", and 10.213.88.N in the VPN" : ""));
        lines.add("With a relay: %b. With a shared port: %b".formatted(hasRelay, hasSharedPort));
        sites.forEach(site -> lines.add(site.toString()));
        targets.forEach(target -> lines.add(target.toString()));
        lines.add("The change: " + change);
        return String.join("\n", lines);
    }
}
