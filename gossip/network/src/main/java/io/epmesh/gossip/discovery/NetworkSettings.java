package io.epmesh.gossip.discovery;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.transport.KeySource;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// What a peer needs to know to join its mesh.
///
/// @param meshName 1 to 64 printable ASCII characters; meshes of different names never mix
/// @param incarnation rises at each start of this peer; if two processes claim to be one peer, the
///   higher one counts
/// @param place where this peer listens; called before each attempt to join, and every few seconds
///   afterwards. If it changes, the peer leaves and joins again from there
/// @param key the mesh's shared identity, whose file is read again while it is used; without it
///   nothing is encrypted, and anyone who can reach the port can be a peer
public record NetworkSettings(
        String meshName,
        PeerId self,
        long incarnation,
        Supplier<Place> place,
        Join join,
        Optional<KeySource> key) {
    private static final int MAX_NAME_LENGTH = 64;

    public NetworkSettings {
        if (meshName.isEmpty()
                || meshName.length() > MAX_NAME_LENGTH
                || !meshName.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
            throw new IllegalArgumentException(
                    "meshName: %s (expected: 1..%d printable ASCII characters)"
                            .formatted(meshName, MAX_NAME_LENGTH));
        }
    }

    /// Where a peer listens, and where others dial it.
    ///
    /// @param address to listen on and connect from, IPv4 or IPv6, not the wildcard address
    /// @param port 0..65535; 0 takes a free port
    /// @param advertised the address that others dial if it is not the bound one, as behind NAT;
    ///   port 0 stands for the bound port
    public record Place(InetAddress address, int port, Optional<InetSocketAddress> advertised) {
        public Place {
            if (address.isAnyLocalAddress()
                    || advertised.filter(it -> it.getAddress().isAnyLocalAddress()).isPresent()) {
                throw new IllegalArgumentException(
                        "place: %s, advertised %s (expected: addresses that peers can connect to)"
                                .formatted(address.getHostAddress(), advertised));
            }
            if (port < 0 || port > 65535) {
                throw new IllegalArgumentException("port: %d (expected: 0..65535)".formatted(port));
            }
        }

        /// The address that others dial if this peer is bound to `bound`.
        public InetSocketAddress listens(InetSocketAddress bound) {
            return advertised
                    .map(it ->
                            it.getPort() == 0
                                    ? new InetSocketAddress(it.getAddress(), bound.getPort())
                                    : it)
                    .orElse(bound);
        }
    }

    /// Where to find other peers. Peers that answer report further ones.
    ///
    /// @param targets may be empty, or include this peer
    /// @param remembered a file that keeps the addresses of known peers for the next start, if it
    ///   can be written; empty for none
    public record Join(List<JoinTarget> targets, Optional<Path> remembered) {}
}
