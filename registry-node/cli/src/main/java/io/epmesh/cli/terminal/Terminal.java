package io.epmesh.cli.terminal;

import java.io.PrintStream;
import java.util.Map;

/// A command's output streams, environment variables, clock and timeouts.
///
/// @param out results
/// @param err errors, one sentence each
/// @param environment environment variables
public record Terminal(
        PrintStream out, PrintStream err, Map<String, String> environment, Timing timing) {
    public Terminal {
        environment = Map.copyOf(environment);
    }

    /// Prints a line of a result, which may contain text from other hosts.
    public void printLine(String text) {
        out.println(Table.printable(text));
    }

    public void error(String sentence) {
        err.println("epmesh: " + Table.printable(sentence));
    }
}
