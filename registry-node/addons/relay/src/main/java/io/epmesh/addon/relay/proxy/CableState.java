package io.epmesh.addon.relay.proxy;

import java.util.function.Predicate;

/// The states of a [Cable], and all transitions between them. A reset or the end of both directions
/// leads from any state to [#OVER].
enum CableState {
    /// Only the source has a socket. A stall towards the target keeps the cable here.
    WAITING,
    CONNECTING,
    /// Both sockets are open, and bytes pass.
    JOINED,
    /// A socket has closed during a stall, which hides that from the other node until it ends.
    CLOSE_HIDDEN,
    /// The socket of a node with a stream has closed. If that node still runs, it may resume.
    PROBING,
    /// A socket has closed while a bandwidth limit keeps back its data, which a reset would drop.
    DRAINING,
    /// A socket has closed in order, and its last bytes are on their way to the other one.
    FINISHING,
    OVER;

    /// What may be true when one of the two sockets closes.
    enum Close {
        /// The cable has another socket, and that is open.
        OTHER_OPEN,
        /// A rule stalls the data from the closed socket.
        STALLED,
        STREAM,
        /// The socket led to a node with a stream, and not to another relay.
        LED_TO_NODE,
        /// Both directions have delivered their end.
        BOTH_FINISHED,
        /// A bandwidth limit keeps back data from the closed socket.
        BACKLOG,
        /// The socket had sent its end, and had received the other one's.
        IN_ORDER
    }

    /// A stall blocks new connections too, as a real outage would.
    CableState afterConnectRequest(boolean isStalled) {
        return this == WAITING && !isStalled ? CONNECTING : this;
    }

    CableState afterJoin() {
        return this == OVER ? OVER : JOINED;
    }

    CableState after(Predicate<Close> is) {
        if (this == OVER || !is.test(Close.OTHER_OPEN)) {
            return OVER;
        }
        if (is.test(Close.STALLED) && is.test(Close.STREAM) && !is.test(Close.LED_TO_NODE)) {
            // The trunk to the other relay broke. A reset is invisible to the applications, and
            // the nodes resume the stream when the stall ends.
            return OVER;
        }
        if (is.test(Close.STALLED) && !is.test(Close.BOTH_FINISHED)) {
            return CLOSE_HIDDEN;
        }
        if (is.test(Close.LED_TO_NODE)) {
            return PROBING;
        }
        if (!is.test(Close.STREAM) && is.test(Close.BACKLOG)) {
            return DRAINING;
        }
        return is.test(Close.IN_ORDER) ? FINISHING : OVER;
    }
}
