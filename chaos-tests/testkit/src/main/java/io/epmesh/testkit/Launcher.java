package io.epmesh.testkit;

import java.io.IOException;
import java.util.List;

/// Runs the `epmesh` command on a peer's host. A peer accepts changes to the mesh only from its own
/// host.
@FunctionalInterface
public interface Launcher {
    /// How a command ended, with its standard output and standard error.
    record Result(int exitCode, String out, String err) {}

    /// Runs `epmesh` with these arguments, and waits for it to exit.
    Result run(List<String> arguments) throws IOException, InterruptedException;
}
