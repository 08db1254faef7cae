package io.epmesh.cli.terminal;

import java.util.Map;
import java.util.stream.Stream;

/// Explains the terms that listings use. The terms themselves cannot be replaced, because scripts
/// parse them.
public final class Terms {
    private static final Map<String, String> TERMS =
            Map.of(
                    "orphaned", "the peer of that host is not answering; its nodes may still run",
                    "quarantined", "that peer is ignored, because it announces too many names",
                    "adopted", "the node kept running while its peer restarted",
                    "host assumed",
                            "the node has not told its full name, so the part after the @ may differ",
                    "stall", "traffic is blocked, and neither node is notified",
                    "peer-orphaned", "that peer stopped answering",
                    "peer-merged", "that peer kept running, and can be reached again");

    private Terms() {}

    /// Prints an explanation for each known term in `words`. The output goes to standard error,
    /// which scripts do not parse.
    public static void explain(Stream<String> words, Terminal terminal) {
        words.filter(TERMS::containsKey)
                .distinct()
                .forEach(it -> terminal.err().printf("(%s: %s)%n", it, TERMS.get(it)));
    }
}
