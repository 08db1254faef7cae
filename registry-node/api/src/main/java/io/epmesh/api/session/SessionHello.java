package io.epmesh.api.session;

/// A client's introduction: the body of the first frame after the opcode.
///
/// @param minVersion lowest protocol version that it speaks, 0..65535
/// @param maxVersion highest protocol version that it speaks, 0..65535
/// @param node its full node name; empty: not a node
/// @param token COMPAT(0.10.0): the operator's token, from its clients; otherwise empty
/// @param features bits: [#STOP_QUERY], [#OVER_NETWORK] and [#DELAYS]
public record SessionHello(
        int minVersion, int maxVersion, String node, String token, long features) {
    /// The client answers a stopping peer with [NodeCalls#STOPPING].
    private static final long STOP_QUERY = 2;

    /// The client has dialled an address other than loopback. The peer cannot see that, because a
    /// port may be forwarded to it.
    private static final long OVER_NETWORK = 8;

    /// COMPAT(0.10.0): its peers send [MeshCodec#encodeDelay] only to clients with this bit.
    private static final long DELAYS = 16;

    public static SessionHello of(String token) {
        return new SessionHello(MeshCodec.VERSION, MeshCodec.VERSION, "", token, DELAYS);
    }

    SessionHello overNetwork() {
        return new SessionHello(minVersion, maxVersion, node, token, features | OVER_NETWORK);
    }

    public boolean isOverNetwork() {
        return (features & OVER_NETWORK) != 0;
    }

    public boolean answersStopQuery() {
        return (features & STOP_QUERY) != 0;
    }

    /// Without the token, which is a secret.
    @Override
    public String toString() {
        return "Hello[%d..%d, node=%s]".formatted(minVersion, maxVersion, node);
    }
}
