package io.epmesh.node.session;

/// A peer's answer to a hello.
///
/// @param version protocol version that both speak from now on
/// @param peer id of the peer, 32 hexadecimal digits
/// @param mesh name of its mesh
/// @param software its software version
/// @param features bits: [#ASK_THE_WAY], and no others in this version
public record Welcome(int version, String peer, String mesh, String software, long features) {
    /// Nodes of the peer's host must ask the way before they connect to others.
    static final long ASK_THE_WAY = 1;

    /// {@return the welcome of this protocol version, without features}
    public static Welcome of(String peer, String mesh, String software) {
        return new Welcome(MeshCodec.VERSION, peer, mesh, software, 0);
    }

    /// {@return a copy with one more feature}
    ///
    /// @param feature its bit
    Welcome with(long feature) {
        return new Welcome(version, peer, mesh, software, features | feature);
    }
}
