package io.epmesh.cli.doctor;

import io.epmesh.names.NodeEntry;
import io.epmesh.node.dns.DnsClient;
import io.epmesh.node.local.HostAliases;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Resolves the host part of a node's name as a node on this host would. Each method finds the
/// address that such a node would connect to.
record HostLookup(String host, Inspector inspector, CheckResults results) {
    private static final String STEP = "host";

    /// A label that only a wildcard answers.
    static final String NO_SUCH_LABEL = "epmesh-no-such-host";

    /// @param entry what the mesh knows of the node
    /// @param dns the name server of this host's peer
    Finding<InetAddress> run(Optional<NodeEntry> entry, Optional<InetSocketAddress> dns) {
        if (DnsClient.isInMeshZone(host)) {
            return wrong(
                    "%s lists nodes for inet_res, and is not a host name".formatted(host),
                    "use the host part that 'epmesh names' shows");
        }
        List<InetAddress> addresses = inspector.resolve(host);
        if (addresses.isEmpty()) {
            return resolveInMesh(dns);
        }
        boolean leadsToNode =
                entry.filter(it ->
                                !Collections.disjoint(inspector.resolve(it.address()), addresses))
                        .isPresent();
        if (!leadsToNode && isWildcard(addresses)) {
            return wrong(
                    "'%s' resolves to %s only because of a wildcard in DNS, as any name there does"
                            .formatted(host, addresses.getFirst().getHostAddress()),
                    "give it a record in DNS or a line in the hosts file, or start the nodes with"
                            + " -epmd_module epmesh_epmd; 'epmesh env' does not override the"
                            + " system's answers");
        }
        return ok(addresses.getFirst());
    }

    Finding<InetAddress> ofMeshHost() {
        List<InetAddress> addresses = inspector.resolve(host);
        return addresses.isEmpty()
                ? unknown(
                        "it is a mesh host: add the line '127.77.0.1 %s' to the hosts file"
                                .formatted(host))
                : ok(addresses.getFirst());
    }

    private boolean isWildcard(List<InetAddress> addresses) {
        boolean isAddress = host.matches("[0-9.]+|.*:.*");
        String sibling = host.replaceFirst("^[^.]*", NO_SUCH_LABEL);
        return !isAddress && !Collections.disjoint(inspector.resolve(sibling), addresses);
    }

    private Finding<InetAddress> resolveInMesh(Optional<InetSocketAddress> dns) {
        Optional<InetAddress> found;
        try {
            found = dns.flatMap(server -> inspector.resolveAt(server, host).stream().findFirst());
        } catch (QueryException e) {
            return Finding.nothing(
                    results.failed(
                            STEP,
                            "the system does not resolve '%s', and %s"
                                    .formatted(host, e.getMessage()),
                            "try again, and check the name servers in /etc/resolv.conf"));
        }
        if (found.isEmpty()) {
            return unknown(
                    "nodes with 'epmesh env' resolve it once it has a peer or a mapping"
                            + (dns.isEmpty() ? ", and this host a peer with dns" : "")
                            + "; or add it to DNS or to the hosts file, or start the nodes with"
                            + " -epmd_module epmesh_epmd, which needs no DNS");
        }
        CheckResult result =
                results.note(
                        STEP,
                        "only the mesh knows %s, as %s"
                                .formatted(host, found.get().getHostAddress()),
                        "ordinary nodes need 'epmesh env'"
                                + (HostAliases.isAlias(found.get())
                                        ? "; they connect through this peer, and lose the"
                                                + " connection if the peer stops"
                                        : ""));
        return new Finding<>(result, found);
    }

    private Finding<InetAddress> ok(InetAddress address) {
        CheckResult result = results.ok(STEP, "%s is %s".formatted(host, address.getHostAddress()));
        return Finding.of(result, address);
    }

    private Finding<InetAddress> unknown(String advice) {
        return wrong("'%s' does not resolve on this host".formatted(host), advice);
    }

    private Finding<InetAddress> wrong(String text, String advice) {
        return Finding.nothing(results.wrong(STEP, text, advice));
    }
}
