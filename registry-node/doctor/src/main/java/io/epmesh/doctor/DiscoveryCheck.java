package io.epmesh.doctor;

import io.epmesh.api.report.Readiness;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.inspection.PortOccupant;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.NaturalOrder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Collectors;

/// Checks how a name in `epmesh.internal` resolves for applications on this host. Not thread-safe.
final class DiscoveryCheck {
    private final String name;
    private final Inspector inspector;
    private final CheckResults results = new CheckResults();

    DiscoveryCheck(String name, Inspector inspector) {
        this.name = name;
        this.inspector = inspector;
    }

    List<CheckResult> run() {
        results.attempt("dns", this::check);
        return results.all();
    }

    private void check() {
        if (!(inspector.atPort(inspector.epmdPort()) instanceof PortOccupant.Peer peer)) {
            results.wrong(
                    "mesh",
                    "no peer answers on port %d of this host".formatted(inspector.epmdPort()),
                    "'epmesh doctor' says why");
            return;
        }
        Readiness readiness = inspector.readiness();
        if (peer.dns().isEmpty()) {
            results.wrong(
                    "dns",
                    "the peer has no DNS port: it is off, or was taken at the start",
                    "set dns to a free ADDRESS:PORT and restart the peer");
        } else if (!readiness.joined()) {
            results.wrong(
                    "mesh",
                    "this peer has not joined its mesh, so it lists no nodes",
                    readiness.reason());
        } else {
            answer(peer.dns().get());
        }
    }

    private void answer(InetSocketAddress server) {
        List<InetAddress> addresses = inspector.resolveAt(server, name);
        String nodes = name.substring(0, name.indexOf('.'));
        if (addresses.isEmpty()) {
            results.wrong(
                    "dns",
                    "%s has no address: the mesh has no node called '%s'".formatted(name, nodes),
                    "the name must begin with the part before a node's @; 'epmesh names'"
                            + " lists the nodes");
            return;
        }
        results.ok(
                "dns",
                addresses.stream()
                        .map(InetAddress::getHostAddress)
                        .sorted(NaturalOrder.TEXTS)
                        .collect(Collectors.joining(", ", name + " is ", "")));
    }
}
