package io.epmesh.gossip.membership;

import io.epmesh.gossip.Heartbeat;

/// Whether a peer is running, as of one of its heartbeats. The states are those of SWIM (Das,
/// Gupta, Motivala; 2002), and a [Heartbeat] is what that paper calls an incarnation number.
///
/// ```
///           a probe fails,            the suspicion
///           here or elsewhere         times out
///   Alive ───────────────► Suspect ───────────────► Dead        any ──► Left, until a restart
///     ▲                       │                       │
///     └───────────────────────┴───────────────────────┘
///             the peer refutes with a later heartbeat
/// ```
public sealed interface PeerState {

    Heartbeat heartbeat();

    /// No probe has failed since this heartbeat.
    record Alive(Heartbeat heartbeat) implements PeerState {}

    /// A probe has failed since this heartbeat.
    ///
    /// @param refused whether the peer's host refused a connection, so that the process has
    ///   probably ended
    record Suspect(Heartbeat heartbeat, boolean refused) implements PeerState {}

    /// The peer did not refute a suspicion in time.
    record Dead(Heartbeat heartbeat) implements PeerState {}

    /// The peer left the mesh, or was removed with `forget`. This state is final within an
    /// incarnation.
    record Left(Heartbeat heartbeat) implements PeerState {}

    /// Whether the peer counts as running. A suspect still does.
    default boolean isUp() {
        return this instanceof Alive || this instanceof Suspect;
    }

    /// Returns the state after a report; states change only through this method. The later
    /// heartbeat wins, and with equal heartbeats the more severe state wins. Only an `Alive` report
    /// revives a peer that is down.
    default PeerState merge(PeerState report) {
        boolean isLater = report.heartbeat().isAfter(heartbeat());
        boolean isSameIncarnation = report.heartbeat().incarnation() == heartbeat().incarnation();
        if (isSameIncarnation && (this instanceof Left || report instanceof Left)) {
            return new Left(isLater ? report.heartbeat() : heartbeat());
        }
        if (isLater) {
            return report instanceof Suspect && !isUp() ? new Dead(report.heartbeat()) : report;
        }
        return report.heartbeat().equals(heartbeat()) && report.severity() > severity()
                ? report
                : this;
    }

    private int severity() {
        return switch (this) {
            case Alive _ -> 0;
            case Suspect suspect -> suspect.refused() ? 2 : 1;
            case Dead _, Left _ -> 3;
        };
    }
}
