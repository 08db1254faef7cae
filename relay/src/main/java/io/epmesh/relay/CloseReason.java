package io.epmesh.relay;

/// Why no more frames follow. It stands in the place of a frame's length. Only [#CLOSED] is used
/// outside streams.
enum CloseReason {
    /// The sending node has closed its connection, or has ended.
    CLOSED(0),
    /// A rule has reset the cable, so the stream must not be resumed.
    RESET(-1),
    /// The sending node's connection broke, and it is not known whether the node still runs.
    LOST(-2);

    private final int code;

    CloseReason(int code) {
        this.code = code;
    }

    int code() {
        return code;
    }
}
