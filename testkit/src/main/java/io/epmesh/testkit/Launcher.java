package io.epmesh.testkit;

import java.io.IOException;
import java.util.List;

/// Runs the command `epmesh` on a peer's host, from where alone the mesh can be changed.
@FunctionalInterface
public interface Launcher {
    /// How a command ended, with its standard output and standard error.
    record Result(int exitCode, String out, String err) {}

    /// Runs it with these arguments, and waits for its end.
    Result run(List<String> arguments) throws IOException, InterruptedException;
}
