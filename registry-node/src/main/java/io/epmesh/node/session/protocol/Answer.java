package io.epmesh.node.session.protocol;

import io.epmesh.names.MappingEntry;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.events.Event;
import io.epmesh.names.rules.RuleResult;
import io.epmesh.names.watch.NameUpdate;
import io.epmesh.node.config.Setting;
import io.epmesh.node.report.Endpoint;
import io.epmesh.node.report.Readiness;
import io.epmesh.node.report.Staleness;
import io.epmesh.node.report.Status;
import java.util.List;
import java.util.Optional;

/// A peer's answer. Lists may come in several parts, the last one with `more` false.
public sealed interface Answer {
    record Nodes(boolean more, List<NodeEntry> nodes) implements Answer {}

    record Found(Optional<NodeEntry> node) implements Answer {}

    record Peers(boolean more, List<PeerEntry> peers) implements Answer {}

    record Mappings(boolean more, List<MappingEntry> mappings) implements Answer {}

    record StatusIs(Status status) implements Answer {}

    record ReadinessIs(Readiness readiness) implements Answer {}

    record Settings(boolean more, List<Setting> settings) implements Answer {}

    /// One update for a [Request.Watch].
    record Watched(NameUpdate update) implements Answer {}

    record Events(boolean more, List<Event> events) implements Answer {}

    /// The client is registered.
    ///
    /// @param creation its creation, 0..2^32-1
    /// @param resume secret that lets another session resume the registration, 32 hexadecimal
    ///   digits
    record Registered(long creation, String resume) implements Answer {}

    /// A rule or fix was accepted.
    ///
    /// @param report the same in each part; empty from older peers
    record RulesChanged(
            boolean more, List<RuleResult.RuleWarning> warnings, Optional<RuleResult.Report> report)
            implements Answer {}

    record Cables(boolean more, List<CableRow> rows) implements Answer {}

    /// Where to connect; empty if no such node exists or is reachable.
    record Route(Optional<Endpoint> route) implements Answer {}

    /// The outcome of a [Request.Connect] that asked to open or resume a stream (a resumable
    /// connection).
    enum Connected implements Answer {
        /// The connection is now an ordinary cable, which cannot be resumed.
        PLAIN,
        STREAM,
        /// The stream must not be resumed.
        ENDED,
        /// No cable was made, but the stream has not ended, and the client may try again.
        LATER
    }

    /// A removal has succeeded.
    ///
    /// @param existed whether there was a mapping; older peers do not say, which reads as true
    record Removed(boolean existed) implements Answer {}

    /// The answer to a [Request.Reservation].
    record Reserved(boolean isReserved) implements Answer {}

    /// The answer to a [Request.CheckMapping].
    record MappingChecked(boolean leadsToClient) implements Answer {}

    /// Precedes the actual answer if the peer's data may be out of date.
    record Warning(Staleness staleness) implements Answer {}

    /// Success without further data.
    record Done() implements Answer {}

    /// An error. A newer peer may send a code that this version does not know.
    ///
    /// @param code the number of an [ErrorCode]
    /// @param definite whether the request certainly had no effect
    /// @param text one sentence for people
    record Failure(int code, boolean definite, String text) implements Answer {
        public static Failure of(ErrorCode code, String text) {
            return new Failure(code.number(), code.definite(), text);
        }
    }
}
