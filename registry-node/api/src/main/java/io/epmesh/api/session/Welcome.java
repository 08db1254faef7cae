package io.epmesh.api.session;

/// A peer's answer to a hello.
///
/// @param version protocol version that both speak from now on
/// @param peer id of the peer, 32 hexadecimal digits
/// @param mesh name of its mesh
/// @param software its software version
/// @param features bits: [#ASK_FOR_ROUTES], [#CONNECT_THROUGH_PEER], [#RULE_IDS], [#STREAMS],
///   [#REPLACES_PLAIN], [#BATCHES], [#DRY_RUNS] and [#BANDWIDTH]
public record Welcome(int version, String peer, String mesh, String software, long features) {
    /// Nodes on the peer's host must ask for a route before they connect to another node, because
    /// the relay may apply.
    public static final long ASK_FOR_ROUTES = 1;

    /// This client is in a container, and makes its connections through its sessions.
    public static final long CONNECT_THROUGH_PEER = 2;

    /// Rules have ids, and several can apply to the same pair of nodes. The peer also accepts a
    /// partition, and a slow rule whose two sides are the same group.
    public static final long RULE_IDS = 8;

    /// The peer supports streams (resumable connections): it accepts a stream port in a
    /// registration, and every mode of a request to connect.
    public static final long STREAMS = 16;

    /// [NodeCalls#REGISTER] can replace a registration that the same node made with the ordinary
    /// EPMD protocol.
    static final long REPLACES_PLAIN = 32;

    /// The peer knows [MappingCalls#BATCH].
    public static final long BATCHES = 64;

    /// The peer knows [PeerCalls#CHECK_FORGET] and [MappingCalls#MEASURE], and the `lastHeard` of
    /// an orphaned peer is at most the time since it went down.
    public static final long DRY_RUNS = 128;

    /// The peer accepts rules with a bandwidth limit.
    public static final long BANDWIDTH = 256;

    /// {@return the welcome of this protocol version, with the features of every session}
    public static Welcome of(String peer, String mesh, String software) {
        return new Welcome(
                MeshCodec.VERSION,
                peer,
                mesh,
                software,
                RULE_IDS | REPLACES_PLAIN | BATCHES | DRY_RUNS | BANDWIDTH);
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
