package io.epmesh.addon.relay.proxy;

/// The result of opening a listener. Immutable.
public sealed interface OpenResult {
    /// A listener is open.
    ///
    /// @param port 1..65535, on the spec's `listenOn`
    record Opened(int port) implements OpenResult {}

    /// No listener could be opened.
    ///
    /// @param reason a message for users: the operating system's error, or the limit that was
    ///   reached
    record Refused(String reason) implements OpenResult {}
}
