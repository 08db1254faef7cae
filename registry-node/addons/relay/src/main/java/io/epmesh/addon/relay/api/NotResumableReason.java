package io.epmesh.addon.relay.api;

import java.util.List;

/// Why a relayed connection is not a stream, the resumable kind of connection that two nodes with
/// the epmesh Erlang client can have. The source is the connecting node. A constant's position is
/// its code on the wire, so the order must not change.
public enum NotResumableReason {
    /// This relay knows no reason. The relay on the other node's host may know one.
    UNKNOWN,
    /// The source found the target with a standard EPMD lookup, instead of connecting through the
    /// epmesh client.
    SOURCE_WITHOUT_CLIENT,
    /// A stream was possible, but the source's client did not request one.
    SOURCE_DECLINED,
    /// The target has registered no stream port.
    TARGET_WITHOUT_PORT,
    /// The target is known only by a mapping or a `static-port` rule.
    TARGET_NOT_REGISTERED,
    /// The target's peer was down, or the target had not yet registered there again.
    TARGET_PEER_AWAY,
    /// The target's peer has no relay.
    TARGET_WITHOUT_RELAY,
    /// The target's node name contains an IP address on which its relay does not listen.
    TARGET_IN_OTHER_NETWORK,
    /// The target's client refused the stream. Either the node's distribution listener must see
    /// connections come from the relay's address, or the client cannot connect to that listener.
    TARGET_DECLINED,
    /// The target has reached its limit of streams.
    TARGET_FULL,
    /// The target's stream port was closed or silent.
    PORT_NOT_REACHED;

    private static final List<NotResumableReason> BY_CODE = List.of(values());

    /// {@return the reason for a code of 0..255} Codes from later releases map to [#UNKNOWN].
    public static NotResumableReason of(int code) {
        return code < BY_CODE.size() ? BY_CODE.get(code) : UNKNOWN;
    }

    public int code() {
        return BY_CODE.indexOf(this);
    }
}
