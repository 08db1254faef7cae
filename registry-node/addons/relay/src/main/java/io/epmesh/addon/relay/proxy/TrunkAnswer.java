package io.epmesh.addon.relay.proxy;

/// A relay's answer to a [TrunkRequest], in its first byte.
enum TrunkAnswer {
    JOINED(0),
    NO_SUCH_NODE(1),
    NOT_REACHED(2),
    MALFORMED(3),
    /// Two bytes follow: the lowest and the highest version that the other relay speaks.
    VERSION(4),
    /// The target is connected, as with [#JOINED], and the connection is resumable (a stream).
    STREAM(5),
    /// Refuses a request to resume a stream, and tells the caller not to try again.
    ENDED(6);

    private final byte code;

    TrunkAnswer(int code) {
        this.code = (byte) code;
    }

    byte code() {
        return code;
    }
}
