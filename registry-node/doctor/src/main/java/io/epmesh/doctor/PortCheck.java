package io.epmesh.doctor;

import static io.epmesh.doctor.RouteProber.isIpv6;
import static io.epmesh.doctor.RouteProber.otherLoopback;

import io.epmesh.addon.tls.NodeCertificate;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.ShellLine;
import io.epmesh.doctor.RouteProber.Reply;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.epmd.handshake.Cookie;
import io.epmesh.epmd.handshake.HandshakeResult;
import io.epmesh.epmd.handshake.HandshakeResult.Identified;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Checks a node's distribution port: who answers there, and which nodes could connect. Not
/// thread-safe.
final class PortCheck {
    static final String ROUTE = "route through the peers";
    private static final String COOKIE = "cookie";
    private static final String FAMILY = "address family";

    private final RouteProber prober;
    private final FullName node;
    private final Optional<Cookie> cookie;
    private final Inspector inspector;
    private final CheckResults results;

    /// The unreachable remote relay port that prevents this host's relay from reaching the node, if
    /// any.
    private final Optional<InetSocketAddress> closedRelay;

    /// Why the node did not give its name.
    private String obstacle = "the node did not answer";

    PortCheck(
            RouteProber prober,
            Optional<InetSocketAddress> closedRelay,
            Optional<Cookie> cookie,
            Inspector inspector,
            CheckResults results) {
        this.prober = prober;
        this.node = prober.node;
        this.closedRelay = closedRelay;
        this.cookie = cookie;
        this.inspector = inspector;
        this.results = results;
    }

    /// The result for one port, which the caller records.
    ///
    /// @param refusedAdvice the advice if the port cannot be reached
    CheckResult identify(String step, InetSocketAddress at, String refusedAdvice) {
        int port = at.getPort();
        if (prober.reasonToSkip().isPresent()) {
            return new CheckResult(
                    step,
                    true,
                    false,
                    "port %d was not checked, since %s"
                            .formatted(port, prober.reasonToSkip().get()),
                    "doctor does not connect to such a node: try it from one of your own nodes");
        }
        if (closedRelay.isPresent() && at.getAddress().isLoopbackAddress()) {
            obstacle = "the relay cannot reach " + Addresses.text(closedRelay.get());
            return CheckResult.failed(
                    step,
                    "the node was not checked, since " + obstacle,
                    "open that port, and try again");
        }
        return switch (prober.dial(at).handshake()) {
            case Identified _ when prober.dial(at).identity().isPresent() ->
                    CheckResult.ok(step, node + " answers there");
            case Identified found ->
                    CheckResult.wrong(
                            step,
                            "the node on port %d is %s".formatted(port, found.fullName()),
                            otherNameAdvice(found.fullName(), at));
            case HandshakeResult.Encrypted() -> {
                obstacle = "this user has no certificate that the node accepts";
                yield CheckResult.ok(
                        step,
                        "port %d speaks TLS: only nodes with -proto_dist inet_tls can connect"
                                .formatted(port));
            }
            case HandshakeResult.NotAllowed _ -> {
                obstacle = "the node has an allow list";
                yield CheckResult.ok(
                        step,
                        "a node answers on port %d, but accepts only those that it was given"
                                        .formatted(port)
                                + " with net_kernel:allow/1");
            }
            case HandshakeResult.Accepts() ->
                    CheckResult.wrong(
                            step,
                            "port %d accepts connections, but does not answer like a node"
                                    .formatted(port),
                            "the node there is suspended or overloaded, or another program is using"
                                    + " the port ('ss -ltnp sport = :%d' there)".formatted(port)
                                    + "; if that is a peer, it only relays: look for a cut, and"
                                    + " check the node's own port");
            case HandshakeResult.OutOfSockets(String reason) ->
                    CheckResult.failed(
                            step,
                            "port %d was not checked: %s".formatted(port, reason),
                            "raise the limit of open files, for example with ulimit -n");
            case HandshakeResult.Refused _ when answersOverIpv6(at) ->
                    CheckResult.ok(
                            step,
                            "%s answers only over IPv6, so only nodes with -proto_dist inet6_tcp or inet6_tls can connect"
                                    .formatted(node));
            case HandshakeResult.Refused(String reason) ->
                    CheckResult.wrong(
                            step,
                            "port %d of %s: %s"
                                    .formatted(port, at.getAddress().getHostAddress(), reason),
                            familyAdvice(at).orElse(refusedAdvice));
        };
    }

    /// The result for a local port that leads to the node through the peers.
    CheckResult throughPeers(InetSocketAddress at, String advice) {
        if (prober.reasonToSkip().isPresent() || closedRelay.isPresent()) {
            return identify(ROUTE, at, advice);
        }
        return switch (prober.dial(at).handshake()) {
            case HandshakeResult.Accepts() ->
                    CheckResult.wrong(ROUTE, node + " does not answer", advice);
            case HandshakeResult.Refused(String reason) -> CheckResult.wrong(ROUTE, reason, advice);
            default -> identify(ROUTE, at, advice);
        };
    }

    /// The advice if the node at the port has a different name. Erlang connects to a node only by
    /// its exact name.
    private String otherNameAdvice(String found, InetSocketAddress at) {
        Optional<FullName> real = FullName.read(found).filter(it -> it.name().equals(node.name()));
        if (real.isEmpty()) {
            return isMapped()
                    ? "map %s to its own port with 'epmesh add-node', or remove it: %s"
                            .formatted(node, ShellLine.advice("epmesh remove-node", node))
                    : "the name is out of date: restart " + node;
        }
        if (real.get().hasLoopbackHost() && !inspector.isOwn(at.getAddress())) {
            return "other hosts cannot call a node by that name: restart it with "
                    + ShellLine.advice(nameFlag(node) + " " + ShellLine.quote(node));
        }
        String port = Addresses.text(prober.byMesh().findFirst().orElse(at));
        String step =
                isMapped()
                        ? "map that name instead: "
                                + ShellLine.advice("epmesh add-node", found, port)
                        : "use that name, which "
                                + ShellLine.advice("epmesh doctor", found)
                                + " checks";
        return isLong(real.get()) == isLong(node)
                ? step
                : step + "; nodes with -name and nodes with -sname never connect to each other";
    }

    private boolean isMapped() {
        return prober.entry.filter(it -> it.source() == NodeEntry.Source.MAPPING).isPresent();
    }

    static String nameFlag(FullName name) {
        return isLong(name) ? "-name" : "-sname";
    }

    /// Whether a host name has addresses of both families, and the node listens at the IPv6 one.
    private boolean answersOverIpv6(InetSocketAddress refused) {
        List<InetAddress> ofName = inspector.resolve(node.host());
        return !isIpv6(refused.getAddress())
                && !ofName.stream().allMatch(RouteProber::isIpv6)
                && ofName.stream()
                        .filter(RouteProber::isIpv6)
                        .limit(1)
                        .anyMatch(it ->
                                prober.dial(new InetSocketAddress(it, refused.getPort()))
                                        .identity()
                                        .isPresent());
    }

    /// The advice if the node listens in the other address family.
    private Optional<String> familyAdvice(InetSocketAddress refused) {
        Stream<InetSocketAddress> ofHost =
                inspector.resolve(node.host()).stream()
                        .map(it -> new InetSocketAddress(it, refused.getPort()));
        return Stream.of(
                        prober.answer().map(Reply::at).stream(),
                        ofHost,
                        otherLoopback(refused).stream())
                .flatMap(it -> it)
                .filter(it -> isIpv6(it.getAddress()) != isIpv6(refused.getAddress()))
                .findFirst()
                .filter(it -> prober.probe(it).identity().isPresent())
                .map(it -> isIpv6(it.getAddress()) ? "IPv6" : "IPv4")
                .map(family ->
                        "the node answers only over %s: start all nodes with the same -proto_dist,"
                                        .formatted(family)
                                + " and give the host an address of that kind");
    }

    /// Reports what a caller must have in common with the node: long or short names, address
    /// family, TLS and cookie. Call this once, after [#identify].
    ///
    /// @param localNodes the nodes of this host
    void checkRequirements(List<NodeEntry> localNodes) {
        prober.answer()
                .flatMap(Reply::identity)
                .ifPresent(identity -> {
                    checkNameKind(localNodes);
                    new DotlessHosts(inspector, results).checkCallers(node, localNodes);
                    checkFamily();
                    checkTls(identity);
                });
        cookie.ifPresent(this::checkCookie);
    }

    private void checkNameKind(List<NodeEntry> localNodes) {
        List<String> others =
                localNodes.stream()
                        .filter(it -> it.hostIs() == NodeEntry.HostIs.VERIFIED)
                        .filter(it -> it.peer().isPresent() && it.type() == NodeEntry.Type.NORMAL)
                        .map(NodeEntry::node)
                        .filter(it -> isLong(it) != isLong(node))
                        // An IPv6 address works with both -name and -sname.
                        .filter(it -> !(it.host() + node.host()).contains(":"))
                        .map(FullName::toString)
                        .toList();
        if (!others.isEmpty()) {
            results.note(
                    "name",
                    "%s has a %s name, so %s on this host cannot connect to it"
                            .formatted(
                                    node,
                                    isLong(node) ? "long" : "short",
                                    others.size() == 1
                                            ? others.getFirst()
                                            : "%s and %d more"
                                                    .formatted(
                                                            others.getFirst(), others.size() - 1)),
                    "start nodes that must connect all with -sname, or all with -name");
        }
    }

    private static boolean isLong(FullName name) {
        return name.host().contains(".");
    }

    private void checkFamily() {
        List<InetAddress> addresses = inspector.resolve(node.host());
        if (!addresses.isEmpty() && addresses.stream().allMatch(RouteProber::isIpv6)) {
            results.ok(
                    FAMILY,
                    "%s has only IPv6: only nodes with -proto_dist inet6_tcp or inet6_tls can"
                                    .formatted(node.host())
                            + " connect");
        }
    }

    private void checkTls(Identified identity) {
        if (identity.certificate().isEmpty()) {
            if (inspector.hasNodeCertificate()) {
                results.note(
                        "tls",
                        "%s uses clear text, so nodes with 'epmesh env --tls' cannot connect to it"
                                .formatted(node),
                        "start all nodes of a cluster with 'epmesh env --tls', or none");
            }
        } else if (node.host().endsWith(".")) {
            // The node rejects a TLS server name (SNI) with a trailing dot. This check's handshake
            // succeeded only because it sent no server name.
            results.wrong(
                    "tls",
                    "the host '%s' ends in a dot, which Erlang's TLS rejects"
                            .formatted(node.host()),
                    "name the node without that dot");
        } else if (NodeCertificate.covers(identity.certificate().get(), node.host())) {
            results.ok("tls", "it uses TLS: only nodes with 'epmesh env --tls' can connect");
        } else {
            results.wrong(
                    "tls",
                    "the certificate of %s lacks the host '%s'".formatted(node, node.host()),
                    "add that name to host-name of the peer there");
        }
    }

    private void checkCookie(Cookie given) {
        switch (prober.checkCookie(given)) {
            case ACCEPTED -> results.ok(COOKIE, "%s has the same cookie".formatted(node));
            case REJECTED ->
                    results.wrong(
                            COOKIE,
                            "%s has another cookie".formatted(node),
                            "give all nodes the same one; -setcookie and RELEASE_COOKIE take"
                                    + " precedence over ~/.erlang.cookie");
            case WITHHELD ->
                    results.failed(
                            COOKIE,
                            "not checked, since %s uses clear text and the environment asks for TLS"
                                    .formatted(node),
                            "start the node with TLS, or remove the flags for TLS from ERL_AFLAGS"
                                    + " and Erlang's other variables");
            case UNKNOWN ->
                    results.failed(
                            COOKIE,
                            "not checked, since "
                                    + (prober.answer().isPresent()
                                            ? "the node did not finish the handshake"
                                            : prober.reasonToSkip().orElse(obstacle)),
                            "correct that, or run epmesh:diagnose/1 on the node that cannot"
                                    + " connect");
        }
    }
}
