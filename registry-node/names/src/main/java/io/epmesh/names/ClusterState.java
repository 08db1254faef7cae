package io.epmesh.names;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.bytes.MalformedException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// What a node that connects by itself says about its connections.
///
/// ```
/// | kind 8 | missing 32 | lacks: a list of texts | cause: a text |
/// ```
///
/// @param missing how many nodes a split node lacks
/// @param lacks the first of those nodes
/// @param cause why it lacks them, as one word, or empty. It is `connected` for a drained node that
///   has a visible connection
public record ClusterState(Kind kind, long missing, List<FullName> lacks, String cause) {
    public static final ClusterState DRAINED = of(Kind.DRAINED);
    public static final ClusterState UNKNOWN = of(Kind.UNKNOWN);

    private static final int MAX_LACKS = 8;

    /// The kinds in the order of their codes.
    private static final List<Kind> CODES =
            List.of(Kind.UNKNOWN, Kind.WHOLE, Kind.SPLIT, Kind.ALONE, Kind.DRAINED);

    public enum Kind {
        /// The node's peer is down, or a later version has written the state.
        UNKNOWN,
        /// The node is connected to all nodes that match its patterns, are up and are not drained.
        WHOLE,
        /// Such a connection has been missing for ten seconds.
        SPLIT,
        /// No other node matches.
        ALONE,
        /// The node has stepped out of its cluster.
        DRAINED;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public ClusterState {
        lacks = List.copyOf(lacks);
        Ranges.check("lacks", lacks.size(), 0, Math.min(missing, MAX_LACKS));
        if (cause.length() > 32
                || !cause.chars().allMatch(c -> c == '_' || (c >= 'a' && c <= 'z'))) {
            throw new IllegalArgumentException("cause: not valid (expected: 0..32 of a-z and _)");
        }
    }

    public static ClusterState of(Kind kind) {
        return new ClusterState(kind, 0, List.of(), "");
    }

    public boolean isSplit() {
        return kind == Kind.SPLIT;
    }

    public boolean isDrained() {
        return kind == Kind.DRAINED;
    }

    /// {@return the missing nodes for a person, such as `a@h1, b@h2 and 3 more`}
    public String lacksText() {
        String named = lacks.stream().map(FullName::toString).collect(Collectors.joining(", "));
        return missing > lacks.size()
                ? named + " and " + (missing - lacks.size()) + " more"
                : named;
    }

    public static void write(FieldWriter out, ClusterState state) {
        out.choice(state.kind, CODES)
                .u32(state.missing)
                .list(state.lacks, (fields, node) -> fields.string(node.toString()))
                .string(state.cause);
    }

    /// Reads what [#write] has written.
    ///
    /// @throws MalformedException if the fields are not valid
    public static ClusterState read(FieldReader in) {
        int code = in.u8("kind");
        try {
            return new ClusterState(
                    code < CODES.size() ? CODES.get(code) : Kind.UNKNOWN,
                    in.u32("missing"),
                    in.list("lacks", it -> FullName.parse(it.string("node"))),
                    in.string("cause"));
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }
}
