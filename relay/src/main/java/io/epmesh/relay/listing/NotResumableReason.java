package io.epmesh.relay.listing;

import java.util.List;

/// Why a cable carries no stream. The order is that of the codes on the wire.
public enum NotResumableReason {
    /// This relay knows none. The one at the other end of the tunnel may.
    UNKNOWN,
    /// The source has found the target by an EPMD lookup.
    SOURCE_WITHOUT_CLIENT,
    /// The source's client could have had a stream, and has not asked for one.
    SOURCE_DECLINED,
    /// The target has registered no stream port.
    TARGET_WITHOUT_PORT,
    /// The target is known only by a mapping or a `static-port` rule.
    TARGET_NOT_REGISTERED,
    /// The target's peer was down, or the target had not yet registered there again.
    TARGET_PEER_AWAY,
    /// The target's peer has no relay.
    TARGET_WITHOUT_RELAY,
    /// The target is named by an address at which its relay does not listen.
    TARGET_IN_OTHER_NETWORK,
    /// The target's distribution must see the relay's address, or cannot be reached by its client.
    TARGET_DECLINED,
    /// The target has as many streams as it takes.
    TARGET_FULL,
    /// The target's stream port was closed or silent.
    PORT_NOT_REACHED,
    /// The target's relay knows no streams.
    OLD_RELAY;

    private static final List<NotResumableReason> BY_CODE = List.of(values());

    /// {@return the obstacle with a code of 0..255} Those of later versions are [#UNKNOWN].
    public static NotResumableReason of(int code) {
        return code < BY_CODE.size() ? BY_CODE.get(code) : UNKNOWN;
    }

    public int code() {
        return BY_CODE.indexOf(this);
    }
}
