package io.epmesh.cli;

import java.io.PrintStream;
import java.util.Map;

/// The output, the environment and the time of a command.
///
/// @param out results
/// @param err errors, one sentence each
/// @param environment environment variables
record Terminal(PrintStream out, PrintStream err, Map<String, String> environment, Timing timing) {
    Terminal {
        environment = Map.copyOf(environment);
    }

    Terminal(PrintStream out, PrintStream err, Map<String, String> environment) {
        this(out, err, environment, Timing.REAL);
    }

    void error(String sentence) {
        err.println("epmesh: " + Table.printable(sentence));
    }
}
