package io.epmesh.doctor;

import static io.epmesh.doctor.RouteProber.isIpv6;

import io.epmesh.doctor.RouteProber.Reply;
import io.epmesh.doctor.inspection.QueryException;
import io.epmesh.epmd.handshake.Cookie;
import io.epmesh.epmd.handshake.CookieResult;
import io.epmesh.epmd.handshake.HandshakeResult;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Picks the first route on which a node answers. It tries the system's resolver and EPMD first,
/// and then the mesh, so it also reaches mapped nodes, containers, and hosts that do not resolve.
///
/// @param cookie is checked if the node allows that
record RouteFinder(RouteProber prober, Optional<Cookie> cookie) {
    NodeRoute find() {
        List<InetAddress> hosts = prober.ordinary.hosts();
        // A node resolves a host to one address, the first of its family.
        Optional<InetAddress> ipv4 = hosts.stream().filter(it -> !isIpv6(it)).findFirst();
        Optional<InetAddress> ipv6 = hosts.stream().filter(RouteProber::isIpv6).findFirst();
        Optional<Reply> ordinary = ipv4.flatMap(this::byEpmd).or(() -> ipv6.flatMap(this::byEpmd));
        return ordinary.or(this::byMesh)
                .or(this::byRelay)
                .map(reply -> route(reply, ordinary.isPresent()))
                .orElseGet(() -> new NodeRoute.Missing(whyMissing()));
    }

    private Optional<Reply> byEpmd(InetAddress host) {
        return prober.ordinary.byEpmd(host).flatMap(this::attempt);
    }

    /// Tries the node's own port first. Then it asks the host's epmd, which may name a relay's
    /// port: a firewall may let only that one through.
    private Optional<Reply> byMesh() {
        return prober.byMesh()
                .sorted(Comparator.comparing(own -> isIpv6(own.getAddress())))
                .map(own ->
                        attempt(own)
                                .or(() -> byEpmd(own.getAddress()))
                                .or(() -> RouteProber.otherLoopback(own).flatMap(this::attempt)))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /// Tries this host's relay, which is the only route to a container on another host.
    private Optional<Reply> byRelay() {
        try {
            return prober.entry.flatMap(_ -> prober.byClient()).flatMap(this::attempt);
        } catch (QueryException noPeerHere) {
            return Optional.empty(); // the entry may be from the peer of another host
        }
    }

    private Optional<Reply> attempt(InetSocketAddress at) {
        return Optional.of(at)
                .filter(_ -> prober.isBeam())
                .map(prober::dial)
                .filter(Reply::mayBeNode);
    }

    private NodeRoute route(Reply reply, boolean isOrdinary) {
        if (cookie.isPresent() && prober.checkCookie(cookie.get()) == CookieResult.REJECTED) {
            return new NodeRoute.Missing("%s has another cookie".formatted(prober.node));
        }
        return new NodeRoute.Found(reply.at(), isOrdinary, reply.encryption().orElseThrow());
    }

    private String whyMissing() {
        if (!prober.isBeam()) {
            return "%s is not the BEAM, so it has no shell".formatted(prober.node);
        }
        for (Reply reply : prober.replies().reversed()) {
            if (reply.handshake() instanceof HandshakeResult.Identified other) {
                return "%s answers instead of %s".formatted(other.fullName(), prober.node);
            }
        }
        if (prober.entry.isPresent() || !prober.replies().isEmpty()) {
            return "%s does not answer".formatted(prober.node);
        }
        return prober.ordinary.foundNoEpmd()
                ? "no epmd answers on the host of %s".formatted(prober.node)
                : "node %s not found".formatted(prober.node);
    }
}
