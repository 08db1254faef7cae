package io.epmesh.addon.relay.proxy;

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

    /// What is known when one of the two sockets closes.
    ///
    /// @param isOtherOpen whether the cable has another socket, and that is open
    /// @param isStalled whether a rule stalls the data from the closed socket
    /// @param ledToNode whether the socket led to a node with a stream, and not to another relay
    /// @param areBothFinished whether both directions have delivered their end
    /// @param hasBacklog whether a bandwidth limit keeps back data from the closed socket
    /// @param wasInOrder whether the socket had sent its end, and had received the other one's
    record Close(
            boolean isOtherOpen,
            boolean isStalled,
            boolean isStream,
            boolean ledToNode,
            boolean areBothFinished,
            boolean hasBacklog,
            boolean wasInOrder) {}

    /// A stall blocks new connections too, as a real outage would.
    CableState afterConnectRequest(boolean isStalled) {
        return this == WAITING && !isStalled ? CONNECTING : this;
    }

    CableState afterJoin() {
        return this == OVER ? OVER : JOINED;
    }

    CableState after(Close close) {
        if (this == OVER || !close.isOtherOpen()) {
            return OVER;
        }
        if (close.isStalled() && close.isStream() && !close.ledToNode()) {
            // The tunnel to the other relay broke. A reset is invisible to the applications, and
            // the nodes resume the stream when the stall ends.
            return OVER;
        }
        if (close.isStalled() && !close.areBothFinished()) {
            return CLOSE_HIDDEN;
        }
        if (close.ledToNode()) {
            return PROBING;
        }
        if (!close.isStream() && close.hasBacklog()) {
            return DRAINING;
        }
        return close.wasInOrder() ? FINISHING : OVER;
    }
}
