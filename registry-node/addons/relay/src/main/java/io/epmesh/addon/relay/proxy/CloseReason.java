package io.epmesh.addon.relay.proxy;

/// The marker that ends a sequence of data frames. Its code is sent in place of a frame's length.
/// Resumable connections (streams) use all values, and other connections use only [#CLOSED].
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
