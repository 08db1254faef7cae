package io.epmesh.doctor;

import io.epmesh.api.config.HostAliases;
import io.epmesh.api.report.Words;
import io.epmesh.base.network.Addresses;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.protocol.NamedPort;
import io.epmesh.names.FullName;
import io.epmesh.names.NaturalOrder;
import io.epmesh.names.PeerEntry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Collectors;

/// Reports the result of looking a node up at its host's epmd, as nodes without epmesh's Erlang
/// client do.
record EpmdLookup(RouteProber prober, MeshKnowledge known, Inspector inspector) {
    private static final String STEP = "epmd";

    CheckResult at(InetAddress host) {
        FullName node = prober.node;
        InetSocketAddress epmd = new InetSocketAddress(host, inspector.epmdPort());
        return switch (prober.ordinary.lookup(host)) {
            case EpmdResult.Found(_, var info) -> {
                String who =
                        HostAliases.isAlias(host)
                                ? "this peer stands in for the epmd of %s, and"
                                        .formatted(node.host())
                                : "its host's epmd";
                yield CheckResult.ok(STEP, "%s says port %d".formatted(who, info.port()));
            }
            case EpmdResult.Unavailable _ when HostAliases.isAlias(host) ->
                    wrong(
                            "this peer does not listen at %s, which stands for %s"
                                    .formatted(host.getHostAddress(), node.host()),
                            "let it listen on all addresses (epmd-address, or its socket unit), and"
                                    + " restrict it with epmd-allow instead");
            case EpmdResult.Unavailable _ when known.isInContainer() ->
                    new CheckResult(
                            STEP,
                            true,
                            "%s has no epmd, as is usual for a container".formatted(node.host()),
                            Words.USE_CLIENT);
            case EpmdResult.NotFound _, EpmdResult.Unavailable _ when known.isMapped() ->
                    wrong(
                            "nodes without epmesh's Erlang client ask at %s, where no epmd knows '%s'"
                                    .formatted(host.getHostAddress(), node.name()),
                            Words.USE_CLIENT);
            case EpmdResult.NotFound()
                    when known.entry().isPresent()
                            && !known.isRegisteredHere()
                            && inspector.isOwn(host) ->
                    wrong(
                            "'%s' resolves to this host, but %s is on another"
                                    .formatted(node.host(), node),
                            "correct the hosts file or DNS; if '%s' is a mesh host, set mesh-host for"
                                            .formatted(node.host())
                                    + " the peer on this host too");
            case EpmdResult.NotFound() when known.entry().isPresent() ->
                    wrong(
                            "the epmd at %s does not know '%s'; other nodes there: %s"
                                    .formatted(
                                            host.getHostAddress(), node.name(), otherNodes(epmd)),
                            "check that '%s' resolves to the node's host, and that its peer runs"
                                    .formatted(node.host()));
            case EpmdResult.NotFound() when HostAliases.isAlias(host) ->
                    wrong(
                            "this peer stands in for the epmd of %s, and finds only these nodes: %s"
                                    .formatted(node.host(), otherNodes(epmd)),
                            "start the node; if it runs, add it: " + Words.addNode(node));
            case EpmdResult.NotFound() ->
                    wrong(
                            "node '%s' is not registered at port %d of %s; other nodes there: %s"
                                    .formatted(
                                            node.name(),
                                            inspector.epmdPort(),
                                            node.host(),
                                            otherNodes(epmd)),
                            "start it; if it runs, check its name and its ERL_EPMD_PORT");
            case EpmdResult.Ignored() ->
                    wrong(
                            "the epmd of %s does not answer this host".formatted(node.host()),
                            "add this host to epmd-allow there");
            case EpmdResult.Unavailable(String reason) ->
                    wrong(
                            "port %d of %s: %s"
                                    .formatted(inspector.epmdPort(), node.host(), reason),
                            closedAdvice(host));
        };
    }

    private String closedAdvice(InetAddress host) {
        List<InetAddress> bound =
                inspector.isOwn(host) ? inspector.bound(inspector.epmdPort()) : List.of();
        if (!bound.isEmpty()
                && bound.stream().noneMatch(it -> it.isAnyLocalAddress() || it.equals(host))) {
            return ("that port listens only on %s: add %s to epmd-address, or to ListenStream"
                            + " of epmesh.socket if systemd holds it; or %s")
                    .formatted(
                            bound.stream().map(Addresses::text).collect(Collectors.joining(", ")),
                            Addresses.text(host),
                            Words.USE_CLIENT);
        }
        if (known.peerOfHost().filter(it -> it.state() == PeerEntry.State.UP).isPresent()) {
            return "the peer there runs: check its epmd-address, and the firewall; or "
                    + Words.USE_CLIENT;
        }
        return known.peerOfHost().isPresent()
                ? "start the peer there; if it runs, 'epmesh doctor' on that host"
                        + " says what is wrong"
                : "if the node runs without epmd, add it: %s; otherwise start it, or open that port"
                        .formatted(Words.addNode(prober.node));
    }

    private String otherNodes(InetSocketAddress epmd) {
        if (!(inspector.names(epmd) instanceof EpmdResult.Listed(int _, List<NamedPort> names))) {
            return "unknown";
        }
        return names.isEmpty()
                ? "none"
                : names.stream()
                        .map(each -> each.name().value())
                        .sorted(NaturalOrder.TEXTS)
                        .collect(Collectors.joining(", "));
    }

    private static CheckResult wrong(String text, String advice) {
        return CheckResult.wrong(STEP, text, advice);
    }
}
