package io.epmesh.chaos.scenes;

import java.util.ArrayList;
import java.util.List;

/// Two hosts with their names and nodes, and one change. [Dice] draws it.
///
/// @param hasVpn whether the hosts share a second network
/// @param hasLongNames whether the nodes have `-name`, or `-sname`
record Scene(
        boolean hasVpn,
        boolean hasLongNames,
        List<Site> sites,
        List<Target> targets,
        Change change) {

    static final List<Integer> HOSTS = List.of(1, 2);

    Site site(int host, Round round) {
        Site site = sites.get(host - 1);
        return round == Round.AFTER
                        && change instanceof Change.Restart restart
                        && restart.host() == host
                ? site.with(restart.advertise())
                : site;
    }

    boolean hasPeer(int host, Round round) {
        return round == Round.BEFORE || !change.equals(new Change.Stop(host));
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
        sites.forEach(site -> lines.add(site.toString()));
        targets.forEach(target -> lines.add(target.toString()));
        lines.add("The change: " + change);
        return String.join("\n", lines);
    }
}
