package io.epmesh.cli.partitions;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.cli.terminal.Polling;
import io.epmesh.cli.terminal.Timing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The processes that a command has left running. Detached nodes are no longer its descendants, so
/// they are recognized by a variable that only this command got. That needs Linux's `/proc`. A
/// process that has cleared its environment stays, and all stay if the peer is killed.
final class Leftovers {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private Leftovers() {}

    /// Kills them, and any that they start meanwhile. Returns those that still run.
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
            return false; // it has ended, or belongs to another user
        }
    }
}
