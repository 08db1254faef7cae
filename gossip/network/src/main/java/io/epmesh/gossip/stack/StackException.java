package io.epmesh.gossip.stack;

import io.epmesh.gossip.discovery.JoinProblem;
import java.io.IOException;
import java.util.Objects;
import java.util.regex.Pattern;

/// Why a stack cannot run, with what to do about it.
final class StackException extends IOException {
    private static final long serialVersionUID = 1L;

    /// The name of the setting under which all problems with a stack are reported.
    static final String SETTING = "gossip-stack";

    /// Matches the request id in a cloud service's error message. The id is removed, since
    /// otherwise the same failure would look new, and be logged, at each attempt.
    private static final Pattern REQUEST_ID = Pattern.compile("[,;] [\\w ]*Request ID: [^,;)]*");

    private final String text;
    private final String advice;

    StackException(String text, String advice) {
        super(text);
        this.text = text;
        this.advice = advice;
    }

    /// Puts a failure of JGroups or of a plug-in into one sentence.
    static JoinProblem explain(String stack, Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof StackException ours) {
                return new JoinProblem(SETTING, ours.text, ours.advice);
            }
            if (each instanceof NoClassDefFoundError) {
                return new JoinProblem(
                        SETTING,
                        "%s needs the class %s".formatted(stack, each.getMessage()),
                        "put all jars that the plug-in needs into gossip-plugins, and restart the peer");
            }
        }
        return new JoinProblem(
                SETTING,
                "%s does not start (%s)".formatted(stack, messages(failure)),
                (messages(failure).contains("not recognized")
                                ? "correct or remove those attributes"
                                : "correct that")
                        + "; the peer tries again every few seconds");
    }

    /// Joins the messages of the outermost and the innermost exception. JGroups names the attribute
    /// in the former, and the reason in the latter.
    static String messages(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String outer = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        String inner = Objects.requireNonNullElse(root.getMessage(), root.toString());
        String both = outer.contains(inner) ? outer : outer + ": " + inner;
        return REQUEST_ID.matcher(both).replaceAll("");
    }
}
