package io.epmesh.doctor;

import io.epmesh.addon.dns.DnsClient;
import io.epmesh.api.report.Words;
import io.epmesh.doctor.inspection.EpmdResolution;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.inspection.QueryException;
import io.epmesh.doctor.report.CheckResult;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Resolves the host part of a node's name as a node on this host would.
record HostLookup(String host, Inspector inspector) {
    private static final String STEP = "host";

    /// A made-up DNS label. If a name with this label resolves, the domain has a wildcard record.
    static final String NO_SUCH_LABEL = "epmesh-no-such-host";

    /// The check's result, and the address that a node without the Erlang client would connect to.
    record Resolved(CheckResult result, Optional<InetAddress> address) {}

    Resolved run(EpmdResolution resolution, MeshKnowledge known) {
        if (known.usesMeshHost()) {
            return ofMeshHost(resolution.hosts());
        }
        if (DnsClient.isInMeshZone(host)) {
            return wrong(
                    "%s lists nodes for inet_res, and is not a host name".formatted(host),
                    "use the host part that 'epmesh names' shows");
        }
        List<InetAddress> addresses = resolution.hosts();
        if (addresses.isEmpty()) {
            return resolveInMesh(known);
        }
        boolean leadsToNode =
                known.entry()
                        .filter(it ->
                                !Collections.disjoint(inspector.resolve(it.address()), addresses))
                        .isPresent();
        if (!leadsToNode && isWildcard(addresses)) {
            return wrong(
                    "'%s' resolves to %s only because of a wildcard in DNS, as any name there does"
                            .formatted(host, addresses.getFirst().getHostAddress()),
                    "give it a record in DNS or a line in the hosts file, or " + Words.USE_CLIENT);
        }
        return ok(addresses.getFirst());
    }

    private Resolved ofMeshHost(List<InetAddress> addresses) {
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

    private Resolved resolveInMesh(MeshKnowledge known) {
        Optional<InetAddress> found;
        try {
            found =
                    known.dns()
                            .flatMap(server ->
                                    inspector.resolveAt(server, host).stream().findFirst());
        } catch (QueryException e) {
            return new Resolved(
                    CheckResult.failed(
                            STEP,
                            "the system does not resolve '%s', and %s"
                                    .formatted(host, e.getMessage()),
                            "try again, and check the name servers in /etc/resolv.conf"),
                    Optional.empty());
        }
        Optional<InetAddress> alias =
                known.peer().flatMap(it -> inspector.aliasOf(host, Path.of(it.value("data-dir"))));
        if (alias.isPresent()) {
            return forwarded(alias.get());
        }
        if (found.isEmpty()) {
            return unknown(
                    known.entry().isPresent()
                            ? "add it to DNS or to the hosts file, or " + Words.USE_CLIENT
                            : "check its spelling; the mesh knows a host once it"
                                    + " has a peer or a mapping");
        }
        CheckResult result =
                new CheckResult(
                        STEP,
                        true,
                        "only the mesh knows %s, as %s"
                                .formatted(host, found.get().getHostAddress()),
                        Words.USE_CLIENT);
        return new Resolved(result, found);
    }

    private Resolved forwarded(InetAddress alias) {
        String text =
                "only the mesh knows %s, which is %s with 'epmesh env --forward'"
                        .formatted(host, alias.getHostAddress());
        String advice =
                "with that option, nodes connect through this peer, and lose the connection if the"
                        + " peer stops; it is better to "
                        + Words.USE_CLIENT;
        return new Resolved(new CheckResult(STEP, true, text, advice), Optional.of(alias));
    }

    private Resolved ok(InetAddress address) {
        String text = "%s is %s".formatted(host, address.getHostAddress());
        return new Resolved(CheckResult.ok(STEP, text), Optional.of(address));
    }

    private Resolved unknown(String advice) {
        return wrong("'%s' does not resolve on this host".formatted(host), advice);
    }

    private Resolved wrong(String text, String advice) {
        return new Resolved(CheckResult.wrong(STEP, text, advice), Optional.empty());
    }
}
