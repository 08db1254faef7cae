package io.epmesh.relay.destination;

/// What the source wants a cable for. A *stream* is a connection that the Erlang clients of both
/// nodes can continue over another cable. The relay neither reads nor remembers it.
public enum ConnectMode {
    /// A connection to the target's distribution port.
    PLAIN,
    /// A new stream if the target and all relays can have one, otherwise as [#PLAIN].
    OPEN_STREAM,
    /// A stream that has lost its cable.
    RESUME_STREAM
}
