package io.epmesh.api.session;

/// A peer's answer to a hello.
///
/// @param version protocol version that both speak from now on
/// @param peer id of the peer, 32 hexadecimal digits
/// @param mesh name of its mesh
/// @param software its software version
/// @param features bits: [#ASK_FOR_ROUTES], [#CONNECT_THROUGH_PEER], [#STANDALONE] and
///   [#LARGE_MESH]
public record Welcome(int version, String peer, String mesh, String software, long features) {
    /// Nodes on the peer's host must ask for a route before they connect to another node, because
    /// the relay may apply.
    public static final long ASK_FOR_ROUTES = 1;

    /// This client is in a container, and makes its connections through its sessions.
    public static final long CONNECT_THROUGH_PEER = 2;

    /// The peer is not set up to be in a mesh with other hosts, as after the package's
    /// installation. So it does not take the place of the peers in a client's `EPMESH_PEER`.
    public static final long STANDALONE = 512;

    /// The mesh has more than [#MAX_CACHED_NAMES] names, so a node should not watch all of them.
    public static final long LARGE_MESH = 1024;

    /// The Erlang client has the same limit.
    public static final int MAX_CACHED_NAMES = 10_000;

    /// {@return the welcome of this protocol version, without features}
    public static Welcome of(String peer, String mesh, String software) {
        return new Welcome(MeshCodec.VERSION, peer, mesh, software, 0);
    }

    /// {@return whether the peer has a feature}
    public boolean has(long feature) {
        return (features & feature) != 0;
    }

    /// A copy with more feature bits.
    public Welcome with(long more) {
        return new Welcome(version, peer, mesh, software, features | more);
    }
}
