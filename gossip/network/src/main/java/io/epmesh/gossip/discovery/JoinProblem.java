package io.epmesh.gossip.discovery;

/// Why an item of `join` does not lead to other peers, or why gossip with a host fails.
///
/// @param target the item's [JoinTarget#label], or `path to ADDRESS`
/// @param text what fails
/// @param advice what an operator can do
public record JoinProblem(String target, String text, String advice) {
    /// The advice for a `join` target with EPMD's port, which users easily confuse with the gossip
    /// port.
    public static final String NOT_EPMD =
            "that is the port of epmd: leave the port out of join, and restart this peer";

    private static final int MAX_LENGTH = 400;

    /// Makes the text one short line, since it may quote another program.
    public JoinProblem {
        text =
                text.substring(0, Math.min(text.length(), MAX_LENGTH))
                        .replaceAll("\\p{Cntrl}+ *", " ");
    }

    public String sentence() {
        return "join " + target + ": " + text + ": " + advice;
    }
}
