package io.epmesh.cli.doctor;

import static io.epmesh.cli.doctor.NodeWalk.isIpv6;

import io.epmesh.cli.doctor.NodeWalk.Reply;
import io.epmesh.cli.doctor.inspection.QueryException;
import io.epmesh.node.handshake.Cookie;
import io.epmesh.node.handshake.CookieResult;
import io.epmesh.node.handshake.HandshakeResult;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Picks the first route on which a node answers. It tries the system's resolver and EPMD first,
/// and then the mesh, so it also reaches mapped nodes, containers, and hosts that do not resolve.
///
/// @param cookie is checked if the node allows that
record RouteFinder(NodeWalk walk, Optional<Cookie> cookie) {
    NodeRoute find() {
        List<InetAddress> hosts = walk.ordinary.hosts();
        // A node resolves a host to one address, the first of its family.
        Optional<InetAddress> ipv4 = hosts.stream().filter(it -> !isIpv6(it)).findFirst();
        Optional<InetAddress> ipv6 = hosts.stream().filter(NodeWalk::isIpv6).findFirst();
        Optional<Reply> ordinary = ipv4.flatMap(this::byEpmd).or(() -> ipv6.flatMap(this::byEpmd));
        return ordinary.or(this::byMesh)
                .or(this::byRelay)
                .map(reply -> route(reply, ordinary.isPresent()))
                .orElseGet(() -> new NodeRoute.Missing(whyMissing()));
    }

    private Optional<Reply> byEpmd(InetAddress host) {
        return walk.ordinary.byEpmd(host).flatMap(this::attempt);
    }

    /// Tries the node's own port first. Then it asks the host's epmd, which may name a relay's
    /// port: a firewall may let only that one through.
    private Optional<Reply> byMesh() {
        return walk.byMesh()
                .sorted(Comparator.comparing(own -> isIpv6(own.getAddress())))
                .map(own ->
                        attempt(own)
                                .or(() -> byEpmd(own.getAddress()))
                                .or(() -> NodeWalk.otherLoopback(own).flatMap(this::attempt)))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /// Tries this host's relay, which is the only route to a container on another host.
    private Optional<Reply> byRelay() {
        try {
            return walk.entry.flatMap(_ -> walk.byRelay()).flatMap(this::attempt);
        } catch (QueryException noPeerHere) {
            return Optional.empty(); // the entry may be from the peer of another host
        }
    }

    private Optional<Reply> attempt(InetSocketAddress at) {
        return Optional.of(at).filter(_ -> walk.isBeam()).map(walk::dial).filter(Reply::mayBeNode);
    }

    private NodeRoute route(Reply reply, boolean isOrdinary) {
        if (cookie.isPresent() && walk.checkCookie(cookie.get()) == CookieResult.REJECTED) {
            return new NodeRoute.Missing("%s has another cookie".formatted(walk.node));
        }
        return new NodeRoute.Found(reply.at(), isOrdinary, reply.encryption().orElseThrow());
    }

    private String whyMissing() {
        if (!walk.isBeam()) {
            return "%s is not the BEAM, so it has no shell".formatted(walk.node);
        }
        for (Reply reply : walk.replies().reversed()) {
            if (reply.handshake() instanceof HandshakeResult.Identified other) {
                return "%s answers instead of %s".formatted(other.fullName(), walk.node);
            }
        }
        if (walk.entry.isPresent() || !walk.replies().isEmpty()) {
            return "%s does not answer".formatted(walk.node);
        }
        return walk.ordinary.foundNoEpmd()
                ? "no epmd answers on the host of %s".formatted(walk.node)
                : "node %s not found".formatted(walk.node);
    }
}
