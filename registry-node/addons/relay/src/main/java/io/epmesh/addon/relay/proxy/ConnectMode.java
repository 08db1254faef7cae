package io.epmesh.addon.relay.proxy;

/// The kind of connection that a node requests from the relay. A *stream* is a resumable
/// connection: if its cable (the relayed TCP connection) breaks, the epmesh clients of both nodes
/// continue it on a new cable. The relay neither parses a stream's data nor keeps any state for
/// resuming it.
public enum ConnectMode {
    /// A connection to the target's distribution port.
    PLAIN,
    /// Opens a new stream if the target and all relays support streams, and falls back to [#PLAIN].
    OPEN_STREAM,
    /// Resumes a stream whose cable has broken.
    RESUME_STREAM
}
