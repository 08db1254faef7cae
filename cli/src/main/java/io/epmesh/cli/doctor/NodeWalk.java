package io.epmesh.cli.doctor;

import io.epmesh.base.network.Addresses;
import io.epmesh.cli.doctor.NodeRoute.Encryption;
import io.epmesh.cli.doctor.inspection.EpmdResolution;
import io.epmesh.cli.doctor.inspection.Inspector;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.node.handshake.Cookie;
import io.epmesh.node.handshake.CookieResult;
import io.epmesh.node.handshake.HandshakeResult;
import io.epmesh.node.handshake.HandshakeResult.Identified;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The facts on the way from this host to a node, which [NodeCheck] and [RouteFinder] put into
/// words. A port is asked only when needed, and once, since a silent one takes seconds. Not
/// thread-safe.
final class NodeWalk {
    final FullName node;

    /// What the mesh knows of the node.
    final Optional<NodeEntry> entry;

    /// Of this host's peer, and of all hosts.
    final int epmdPort;

    final EpmdResolution ordinary;

    private final Inspector inspector;
    private final Map<InetSocketAddress, Reply> replies = new LinkedHashMap<>();

    /// What a port has said.
    ///
    /// @param identity present if it gave the node's name
    record Reply(InetSocketAddress at, HandshakeResult handshake, Optional<Identified> identity) {
        /// Whether the node is there, or one that does not tell this command its name.
        boolean mayBeNode() {
            return encryption().isPresent();
        }

        Optional<Encryption> encryption() {
            if (handshake instanceof HandshakeResult.Encrypted) {
                return Optional.of(Encryption.OTHER_TLS);
            }
            Optional<Boolean> usesTls =
                    handshake instanceof HandshakeResult.NotAllowed(boolean tls)
                            ? Optional.of(tls)
                            : identity.map(Identified::usesTls);
            return usesTls.map(it -> it ? Encryption.MESH_TLS : Encryption.NONE);
        }
    }

    NodeWalk(FullName node, Optional<NodeEntry> entry, int epmdPort, Inspector inspector) {
        this.node = node;
        this.entry = entry;
        this.epmdPort = epmdPort;
        this.ordinary = new EpmdResolution(node, epmdPort, inspector);
        this.inspector = inspector;
    }

    /// Where the node listens according to the mesh.
    Stream<InetSocketAddress> byMesh() {
        return entry.stream()
                .flatMap(it ->
                        inspector.resolve(it.address()).stream()
                                .map(host -> new InetSocketAddress(host, it.port())));
    }

    /// Where this host's relay leads to the node. Throws `QueryException` without a peer.
    Optional<InetSocketAddress> byRelay() {
        return inspector.relayTo(epmdPort, node.toString());
    }

    /// False once the mesh or an epmd says so. Such a node may accept only one connection.
    boolean isBeam() {
        return entry.stream().allMatch(it -> it.type() == NodeEntry.Type.NORMAL)
                && ordinary.isBeam();
    }

    Reply dial(InetSocketAddress at) {
        return replies.computeIfAbsent(at, this::probe);
    }

    /// Dials a port that is not on the way, so its reply is not among the [#replies].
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

    /// In the order in which the ports were dialled.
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
