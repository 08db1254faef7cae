package io.epmesh.cli.partitions;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.cli.terminal.Polling;
import io.epmesh.cli.terminal.Timing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Kills the processes that the command of `epmesh run` has left running. Detached nodes are no
/// longer its descendants, so they are recognized by an environment variable that only this command
/// got. That needs Linux's `/proc`. A process that has cleared its environment is missed, and
/// nothing is cleaned up if this JVM is killed.
final class Leftovers {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private Leftovers() {}

    /// Kills all processes that have the variable, including any that start meanwhile. Returns the
    /// processes that remain at the timeout.
    ///
    /// @param variable `NAME=VALUE`
    static List<ProcessHandle> kill(String variable, Timing timing) {
        if (!Files.exists(Path.of("/proc/self/environ"))) {
            return List.of();
        }
        Polling polling = new Polling(timing.limit(TIMEOUT), timing);
        List<ProcessHandle> found;
        do {
            found = find(variable);
            found.forEach(ProcessHandle::destroyForcibly);
        } while (!found.isEmpty() && polling.pause());
        return found;
    }

    private static List<ProcessHandle> find(String variable) {
        return ProcessHandle.allProcesses().filter(it -> has(it, variable)).toList();
    }

    private static boolean has(ProcessHandle process, String variable) {
        try {
            byte[] all = Files.readAllBytes(Path.of("/proc/" + process.pid() + "/environ"));
            return ('\0' + new String(all, UTF_8)).contains('\0' + variable + '\0');
        } catch (IOException e) {
            return false; // the process has ended, or belongs to another user
        }
    }
}
