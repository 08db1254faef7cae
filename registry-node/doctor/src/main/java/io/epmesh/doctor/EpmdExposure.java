package io.epmesh.doctor;

import io.epmesh.api.config.Configuration;
import io.epmesh.doctor.inspection.PortOccupant;
import io.epmesh.doctor.report.CheckResults;
import java.net.InetAddress;
import java.util.List;

/// Checks who can list this host's nodes, and connect to nodes through the peer. It looks at the
/// bound sockets, because a systemd socket unit opens them regardless of `epmd-address`.
///
/// @param bound addresses of the sockets; empty if the system does not list them
record EpmdExposure(Configuration.Epmd epmd, List<InetAddress> bound, CheckResults results) {
    void run(PortOccupant.Peer peer) {
        lookups(peer);
        if (epmd.remoteAccess()) {
            results.hardening(
                    "remote-access",
                    "is on, so anyone who can forward port %d, as with ssh, reaches all nodes"
                            .formatted(epmd.port()),
                    "set remote-access = false, unless you open shells that way");
        }
    }

    private void lookups(PortOccupant.Peer peer) {
        List<InetAddress> wanted = epmd.addresses();
        if (!wanted.isEmpty()
                && bound.stream().anyMatch(it -> !it.isLoopbackAddress() && !wanted.contains(it))) {
            results.hardening(
                    "epmd-address",
                    "port %d is open on more addresses than %s"
                            .formatted(epmd.port(), peer.value("epmd-address")),
                    "the peer disconnects clients there; to close the port, set ListenStream with"
                            + " 'systemctl edit epmesh.socket'");
        } else if (isLoopback(bound.isEmpty() ? wanted : bound)) {
            results.ok("epmd-allow", "the port listens on loopback only");
            return;
        }
        if (!peer.value("epmd-allow").equals("any")) {
            results.ok("epmd-allow", "only allowed hosts can list this host's nodes");
        } else if (!isLoopback(wanted)) {
            results.hardening(
                    "epmd-allow",
                    "any host that can reach this one can list its nodes",
                    "set epmd-allow = peers,mapped, and add the networks of other hosts without a peer");
        }
    }

    private static boolean isLoopback(List<InetAddress> addresses) {
        return !addresses.isEmpty() && addresses.stream().allMatch(InetAddress::isLoopbackAddress);
    }
}
