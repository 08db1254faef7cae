package io.epmesh.cli.doctor;

import io.epmesh.cli.doctor.NodeRoute.Encryption;
import io.epmesh.epmd.EpmdResult;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.node.handshake.Cookie;
import io.epmesh.node.handshake.CookieResult;
import io.epmesh.node.handshake.HandshakeResult;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Finds an address at which a node answers. It prefers the route of an ordinary node, and falls
/// back to the node's entry in the mesh, so it also reaches mapped nodes, containers, and hosts
/// that do not resolve. Not thread-safe.
final class RouteFinder {
    private final FullName node;
    private final int epmdPort;
    private final Optional<Cookie> cookie;
    private final Inspector inspector;
    private final Set<InetSocketAddress> tried = new HashSet<>();
    private final List<EpmdResult.OfLookup> lookups = new ArrayList<>();

    /// The full name of another node that answered instead.
    private Optional<String> other = Optional.empty();

    /// False once the mesh or an epmd says so. Such a node may accept only one connection.
    private boolean isBeam = true;

    /// @param cookie is checked if the node allows that
    RouteFinder(FullName node, int epmdPort, Optional<Cookie> cookie, Inspector inspector) {
        this.node = node;
        this.epmdPort = epmdPort;
        this.cookie = cookie;
        this.inspector = inspector;
    }

    NodeRoute find(Optional<NodeEntry> entry) {
        isBeam = entry.filter(it -> it.type() != NodeEntry.Type.NORMAL).isEmpty();
        return ordinary()
                .or(() -> entry.flatMap(it -> byEntry(it).or(this::byRelay)))
                .orElseGet(() -> missing(entry));
    }

    /// A node resolves a host to one address, the first of its family.
    private Optional<NodeRoute> ordinary() {
        Set<Class<?>> families = new HashSet<>();
        for (InetAddress host : ipv4First(inspector.resolve(node.host()))) {
            Optional<NodeRoute> route =
                    families.add(host.getClass())
                            ? byEpmd(host).flatMap(at -> attempt(at, true))
                            : Optional.empty();
            if (route.isPresent()) {
                return route;
            }
        }
        return Optional.empty();
    }

    /// Tries the node's own port first. Then it asks the host's epmd, which may name a relay's
    /// port: a firewall may let only that one through.
    private Optional<NodeRoute> byEntry(NodeEntry entry) {
        for (InetAddress host : ipv4First(inspector.resolve(entry.address()))) {
            InetSocketAddress own = new InetSocketAddress(host, entry.port());
            Optional<NodeRoute> route =
                    attempt(own, false)
                            .or(() -> byEpmd(host).flatMap(at -> attempt(at, false)))
                            .or(() ->
                                    PortCheck.otherLoopback(own).flatMap(it -> attempt(it, false)));
            if (route.isPresent()) {
                return route;
            }
        }
        return Optional.empty();
    }

    /// Only the relay reaches a container on another host.
    private Optional<NodeRoute> byRelay() {
        try {
            return inspector.relayTo(epmdPort, node.toString()).flatMap(at -> attempt(at, false));
        } catch (QueryException noPeerHere) {
            return Optional.empty(); // the entry may be from the peer of another host
        }
    }

    private static List<InetAddress> ipv4First(List<InetAddress> addresses) {
        return addresses.stream()
                .sorted(Comparator.comparing(Inet6Address.class::isInstance))
                .toList();
    }

    private Optional<InetSocketAddress> byEpmd(InetAddress host) {
        EpmdResult.OfLookup lookup =
                inspector.port(new InetSocketAddress(host, epmdPort), node.name());
        lookups.add(lookup);
        if (!(lookup instanceof EpmdResult.Found(_, var info))) {
            return Optional.empty();
        }
        isBeam &= info.isBeam();
        return Optional.of(new InetSocketAddress(host, info.port()));
    }

    private Optional<NodeRoute> attempt(InetSocketAddress at, boolean isOrdinary) {
        if (!isBeam || !tried.add(at)) {
            return Optional.empty();
        }
        return switch (inspector.identify(at)) {
            case HandshakeResult.Identified found when found.fullName().equals(node.toString()) ->
                    Optional.of(withCookie(found, at, isOrdinary));
            case HandshakeResult.Identified found -> {
                other = Optional.of(found.fullName());
                yield Optional.empty();
            }
            case HandshakeResult.Encrypted() ->
                    Optional.of(new NodeRoute.Found(at, isOrdinary, Encryption.OTHER_TLS));
            // Its allow list may have this host.
            case HandshakeResult.NotAllowed(boolean usesTls) ->
                    Optional.of(new NodeRoute.Found(at, isOrdinary, encryption(usesTls)));
            case HandshakeResult.Accepts _,
                    HandshakeResult.Refused _,
                    HandshakeResult.OutOfSockets _ ->
                    Optional.empty();
        };
    }

    private NodeRoute withCookie(
            HandshakeResult.Identified found, InetSocketAddress at, boolean isOrdinary) {
        if (cookie.isPresent()
                && inspector.checkCookie(at, found, cookie.get()) == CookieResult.REJECTED) {
            return new NodeRoute.Missing("%s has another cookie".formatted(node));
        }
        return new NodeRoute.Found(at, isOrdinary, encryption(found.usesTls()));
    }

    private static Encryption encryption(boolean usesTls) {
        return usesTls ? Encryption.MESH_TLS : Encryption.NONE;
    }

    private NodeRoute missing(Optional<NodeEntry> entry) {
        if (!isBeam) {
            return new NodeRoute.Missing("%s is not the BEAM, so it has no shell".formatted(node));
        }
        if (other.isPresent()) {
            return new NodeRoute.Missing("%s answers instead of %s".formatted(other.get(), node));
        }
        if (entry.isPresent() || !tried.isEmpty()) {
            return new NodeRoute.Missing("%s does not answer".formatted(node));
        }
        if (!lookups.isEmpty() && !lookups.contains(new EpmdResult.NotFound())) {
            return new NodeRoute.Missing("no epmd answers on the host of %s".formatted(node));
        }
        return new NodeRoute.Missing("node %s not found".formatted(node));
    }
}
