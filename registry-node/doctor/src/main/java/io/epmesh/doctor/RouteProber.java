package io.epmesh.doctor;

import io.epmesh.base.network.Addresses;
import io.epmesh.doctor.NodeRoute.Encryption;
import io.epmesh.doctor.inspection.EpmdResolution;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.epmd.handshake.Cookie;
import io.epmesh.epmd.handshake.CookieResult;
import io.epmesh.epmd.handshake.HandshakeResult;
import io.epmesh.epmd.handshake.HandshakeResult.Identified;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Probes the routes from this host to a node, for [NodeCheck] and [RouteFinder] to report. Ports
/// are dialled on demand and their replies are cached, because an unresponsive port takes seconds.
/// Not thread-safe.
final class RouteProber {
    final FullName node;

    /// What the mesh knows of the node.
    final Optional<NodeEntry> entry;

    final EpmdResolution ordinary;

    private final Inspector inspector;
    private final Map<InetSocketAddress, Reply> replies = new LinkedHashMap<>();

    /// The result of a distribution handshake with one port.
    ///
    /// @param identity present if the handshake returned the expected node name
    record Reply(InetSocketAddress at, HandshakeResult handshake, Optional<Identified> identity) {
        /// Whether the expected node answered, or a node whose name is hidden by TLS or an allow
        /// list.
        boolean mayBeNode() {
            return encryption().isPresent();
        }

        Optional<Encryption> encryption() {
            boolean isOtherNode = handshake instanceof Identified && identity.isEmpty();
            return isOtherNode ? Optional.empty() : Encryption.of(handshake);
        }
    }

    RouteProber(FullName node, Optional<NodeEntry> entry, Inspector inspector) {
        this(node, entry, new EpmdResolution(node, inspector.epmdPort(), inspector), inspector);
    }

    RouteProber(
            FullName node,
            Optional<NodeEntry> entry,
            EpmdResolution ordinary,
            Inspector inspector) {
        this.node = node;
        this.entry = entry;
        this.ordinary = ordinary;
        this.inspector = inspector;
    }

    /// Where the node listens according to the mesh, in the network that its name chooses.
    Stream<InetSocketAddress> byMesh() {
        return entry.stream()
                .flatMap(it ->
                        inspector
                                .resolve(
                                        it.otherAddresses().isEmpty()
                                                ? it.address()
                                                : it.addressFor(ordinary.hosts()))
                                .stream()
                                .map(host -> new InetSocketAddress(host, it.port())));
    }

    /// Where a node with the Erlang client connects. For a direct connection, it resolves the name
    /// itself, and uses the peer's earlier answer only if that finds no address of the node's host.
    /// Throws `QueryException` if no peer answers.
    Optional<InetSocketAddress> byClient() {
        return inspector
                .route(node.toString())
                .map(route -> isChosenByName(route) ? byMesh().findFirst().orElse(route) : route);
    }

    private boolean isChosenByName(InetSocketAddress route) {
        return entry.filter(it -> !it.otherAddresses().isEmpty() && it.port() == route.getPort())
                .filter(it -> it.isReachableAt(route.getAddress().getHostAddress()))
                .filter(_ -> !inspector.isOwn(route.getAddress()))
                .filter(it ->
                        ordinary.hosts().stream()
                                .map(InetAddress::getHostAddress)
                                .anyMatch(it::isReachableAt))
                .isPresent();
    }

    /// Whether the node is assumed to be an Erlang VM. False if the mesh or an epmd reports another
    /// type, such as a C node, which may accept only one connection.
    boolean isBeam() {
        return entry.stream().allMatch(it -> it.type() == NodeEntry.Type.NORMAL)
                && ordinary.isBeam();
    }

    /// Why `doctor` must not connect to the node; empty if it may.
    Optional<String> reasonToSkip() {
        return isBeam()
                ? entry.filter(it -> !it.mayProbe()).map(_ -> "ask-nodes is false on its host")
                : Optional.of("the node is not the BEAM, and may accept only one connection");
    }

    Reply dial(InetSocketAddress at) {
        return replies.computeIfAbsent(at, this::probe);
    }

    /// Attempts a handshake without recording the result in [#replies]. Use it for ports that are
    /// not on a route to the node.
    Reply probe(InetSocketAddress at) {
        HandshakeResult handshake = inspector.identify(at);
        return handshake instanceof Identified found && found.fullName().equals(node.toString())
                ? new Reply(at, handshake, Optional.of(found))
                : new Reply(at, handshake, Optional.empty());
    }

    /// The first reply with the node's name.
    Optional<Reply> answer() {
        return replies.values().stream().filter(it -> it.identity().isPresent()).findFirst();
    }

    CookieResult checkCookie(Cookie cookie) {
        return answer().map(
                        it -> inspector.checkCookie(it.at(), it.identity().orElseThrow(), cookie))
                .orElse(CookieResult.UNKNOWN);
    }

    /// The recorded replies, in the order in which the ports were dialled.
    List<Reply> replies() {
        return List.copyOf(replies.values());
    }

    /// The same port at the loopback address of the other family; empty if this is not loopback.
    static Optional<InetSocketAddress> otherLoopback(InetSocketAddress at) {
        InetAddress other = isIpv6(at.getAddress()) ? Addresses.LOOPBACK_V4 : Addresses.LOOPBACK_V6;
        return at.getAddress().isLoopbackAddress()
                ? Optional.of(new InetSocketAddress(other, at.getPort()))
                : Optional.empty();
    }

    static boolean isIpv6(InetAddress address) {
        return address instanceof Inet6Address;
    }
}
