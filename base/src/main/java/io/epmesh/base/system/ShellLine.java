package io.epmesh.base.system;

import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Writes commands for people to paste into a POSIX shell. Every value in such a command must pass
/// through this class, because any client can register a name such as `db$(reboot)@h2`.
///
/// The Erlang client follows the same rules in `epmesh_shell_line`.
public final class ShellLine {
    /// Words that no shell expands. zsh expands a leading `=`.
    private static final Pattern PLAIN = Pattern.compile("[\\w@.:/,+-][\\w@.:/,+=-]*");

    private ShellLine() {}

    /// Writes a command as part of a sentence.
    ///
    /// The command is enclosed in single quotes, unless it contains quotes itself. The outer pair
    /// would cancel the inner ones for a reader who pastes both.
    ///
    /// @param start the program and its options, as shell text; use [#quote] for an option's value
    /// @param operands values that the program must receive unchanged, and not read as options
    public static String advice(String start, Object... operands) {
        List<String> words = Stream.of(operands).map(Object::toString).toList();
        StringJoiner joined = new StringJoiner(" ").add(start);
        if (words.stream().anyMatch(it -> it.startsWith("-"))) {
            joined.add("--");
        }
        words.forEach(it -> joined.add(quote(it)));
        String line = joined.toString();
        return line.contains("'") ? line : "'" + line + "'";
    }

    /// Writes a value as one word of a command, in quotes if it needs them.
    public static String quote(Object value) {
        String word = value.toString();
        return PLAIN.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
