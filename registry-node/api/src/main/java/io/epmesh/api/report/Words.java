package io.epmesh.api.report;

import io.epmesh.base.system.ShellLine;
import io.epmesh.names.FullName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// Wording that several commands share. The dashboard's `words.js` uses the same wording.
public final class Words {
    /// The shell command that makes nodes load the Erlang client. Put it at the end of a message,
    /// so that it is easy to copy.
    public static final String CLIENT_LINE = "eval \"$(epmesh env --client)\"";

    /// The advice for a node that can be reached only with the Erlang client.
    public static final String USE_CLIENT = "start the calling nodes after: " + CLIENT_LINE;

    /// The shell line after which nodes reach hosts without epmd through their peer.
    public static final String FORWARD_LINE = "eval \"$(epmesh env --forward)\"";

    /// The most hosts that a summary names.
    public static final int MAX_LISTED = 5;

    private Words() {}

    /// The command that maps a node, for a sentence of advice. The reader fills in the address.
    public static String addNode(FullName node) {
        return ShellLine.advice("epmesh add-node", node, "HOST:PORT");
    }

    /// The command that removes a node's mapping, for a sentence of advice.
    public static String removeNode(FullName node) {
        return ShellLine.advice("epmesh remove-node", node);
    }

    /// {@return a number with its noun, which takes an s in the plural}
    public static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /// {@return the first [#MAX_LISTED] names, and the number of the others}
    public static String first(List<String> names) {
        return first(names, " ");
    }

    public static String first(List<String> names, String separator) {
        String listed =
                String.join(separator, names.subList(0, Math.min(MAX_LISTED, names.size())));
        int more = names.size() - MAX_LISTED;
        return more > 0 ? "%s and %d more".formatted(listed, more) : listed;
    }

    /// {@return a time in its largest useful unit}
    public static String time(Duration time) {
        if (time.toSeconds() < 60) {
            return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1e3);
        }
        if (time.toHours() < 2) {
            return time.toMinutes() + " min";
        }
        return time.toDays() < 2 ? time.toHours() + " h" : time.toDays() + " d";
    }

    /// Describes a file of [Readiness#setAside].
    public static String setAside(String file) {
        return "the mappings of a former mesh are set aside in " + Path.of(file).getParent();
    }

    public static String setAsideAdvice(String file) {
        return "if this mesh needs them, run %s. Then delete that directory"
                .formatted(ShellLine.advice("epmesh mappings import", file));
    }
}
