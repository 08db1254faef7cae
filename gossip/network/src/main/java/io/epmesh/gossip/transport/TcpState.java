package io.epmesh.gossip.transport;

/// The counters of Linux for the sending side of a connection. It does no I/O, so the simulator
/// uses it too.
///
/// The kernel sends probes instead of data in two cases: the receiver's window is closed, or a
/// packet cannot leave this host. Only in the first case are probes answered.
///
/// @param retransmits how often the oldest unacknowledged packet was sent again
/// @param probes the probes since the last acknowledgement
/// @param backoff the retransmissions and probes since data last got through
public record TcpState(int retransmits, int probes, int backoff) {
    /// Whether the receive window is closed: the remote kernel answers window probes, but the
    /// remote process does not read. Linux rate-limits these answers, so one unanswered probe is
    /// tolerated.
    public boolean isWindowClosed() {
        return retransmits == 0 && probes <= 1 && backoff > probes;
    }

    /// Whether the other host seems not to get what this one sends.
    public boolean isUnacknowledged() {
        return (retransmits > 0 || probes > 0) && !isWindowClosed();
    }
}
