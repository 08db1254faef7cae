package io.epmesh.names.events;

import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// A change that one peer has seen, as its log, the mesh session and HTTP report it.
/// `docs/reference/metrics.md` lists the kinds and their fields.
///
/// @param at when the peer saw the change, by its clock
/// @param kind text of a [Kind], or of a kind from a later version
/// @param fields in the order of the kind, each key once
public record Event(EventId id, Instant at, String kind, List<Field> fields) {
    private static final Pattern PLAIN = Pattern.compile("[^\\s\"=\\\\\\p{Cntrl}]+");

    public Event {
        fields = List.copyOf(fields);
    }

    /// One field of an event.
    ///
    /// @param key short, in lower-case letters and hyphens
    /// @param value any text; it may be untrusted
    public record Field(String key, String value) {}

    /// {@return `kind key=value … id=…`; all values but plain words are quoted}
    @Override
    public String toString() {
        StringBuilder line = new StringBuilder(kind);
        fields.forEach(f -> line.append(' ').append(f.key()).append('=').append(quoted(f.value())));
        return line.append(" id=").append(id).toString();
    }

    private static String quoted(String value) {
        return PLAIN.matcher(value).matches()
                ? value
                : '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    /// A kind of event.
    public enum Kind {
        /// This peer has started, or has taken a new identity.
        STARTED(Level.DEBUG),
        /// A node has started.
        REGISTERED(Level.INFO),
        /// This peer has learned of a node by meeting its peer. The node may have run for long.
        LISTED(Level.DEBUG),
        /// A node survived its peer's restart and keeps its registration.
        ADOPTED(Level.DEBUG),
        /// A node has reported its full name, and the host part differs from the assumed one.
        NAMED(Level.DEBUG),
        /// A node has ended.
        LOST(Level.INFO),
        /// The node's peer is dead.
        ORPHANED(Level.DEBUG),
        /// A node that was orphaned or withdrawn is listed normally again, because its peer is
        /// back.
        RETURNED(Level.DEBUG),
        /// A node was removed from lookups, and may still run. Its peer has left or is ignored, or
        /// is dead and the node does not answer either.
        WITHDRAWN(Level.DEBUG),
        /// A node has lacked a connection of its cluster for ten seconds.
        SPLIT(Level.INFO),
        /// A node no longer reports a split.
        SPLIT_OVER(Level.INFO),
        /// A name now has several entries.
        CONFLICT(Level.INFO),
        /// A name has at most one entry again.
        SETTLED(Level.INFO),
        /// A mapping was added or replaced.
        MAPPED(Level.INFO),
        /// A mapping was removed.
        UNMAPPED(Level.INFO),
        /// Another peer is up: it is new, or has restarted.
        PEER_UP(Level.INFO),
        /// A peer that kept running is reachable again: a partition has healed.
        PEER_MERGED(Level.INFO),
        /// Another peer was declared dead.
        PEER_ORPHANED(Level.INFO),
        /// Another peer has left or was forgotten.
        PEER_LEFT(Level.INFO),
        /// Another peer publishes more data than is allowed, so its data is ignored.
        PEER_QUARANTINED(Level.INFO),
        /// A quarantined peer's data is within the limits again.
        PEER_RELEASED(Level.INFO),
        /// A rule has cut cables, which are the relayed connections between nodes.
        CUT(Level.INFO),
        /// A rule has added latency or a bandwidth limit to cables.
        SLOWED(Level.INFO),
        /// A user has removed a rule that cut or slowed cables.
        FIXED(Level.INFO),
        /// A rule that cut or slowed cables has expired.
        CUT_OVER(Level.INFO);

        private final Level level;

        Kind(Level level) {
            this.level = level;
        }

        /// The level at which events of this kind are logged. It is debug for the events of nodes
        /// that follow from an event of their peer, and for those that another message reports.
        public Level level() {
            return level;
        }

        /// {@return the kind as users see it}
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /// An event that is not yet in the history.
    public record Draft(Kind kind, List<Field> fields) {
        /// {@return a draft without fields}
        public static Draft of(Kind kind) {
            return new Draft(kind, List.of());
        }

        /// {@return a copy with one more field}
        public Draft with(String key, Object value) {
            List<Field> more = new ArrayList<>(fields);
            more.add(new Field(key, value.toString()));
            return new Draft(kind, List.copyOf(more));
        }
    }
}
