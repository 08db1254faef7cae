package io.epmesh.core.log;

import io.epmesh.api.config.LogFormat;
import io.epmesh.base.files.WriteTrial;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.stream.Stream;

/// The daemon's log: one line per message, on standard error or in a file. Logging never blocks.
public final class DaemonLog {
    private static final java.util.logging.Logger ROOT = java.util.logging.Logger.getLogger("");

    /// A strong reference: the log manager drops unused loggers, and their levels with them.
    private static final java.util.logging.Logger EPMESH =
            java.util.logging.Logger.getLogger("io.epmesh");

    private DaemonLog() {}

    /// Replaces the log manager's handlers. Libraries log only warnings and errors, unless `level`
    /// is TRACE or ALL.
    ///
    /// @param file empty: log to standard error
    /// @throws IOException if the file cannot be opened; the message says what to do
    public static void setUp(Logger.Level level, LogFormat format, Optional<Path> file)
            throws IOException {
        // Not System.err: a blocked write would hold its lock, and stall other threads.
        OutputStream out =
                file.isPresent()
                        ? new LogFile(file.get(), LogFile.MAX_BYTES)
                        : new FileOutputStream(FileDescriptor.err);
        for (Handler handler : ROOT.getHandlers()) {
            ROOT.removeHandler(handler);
        }
        LogQueue queue =
                new LogQueue(
                        out,
                        switch (format) {
                            case TEXT -> new TextFormatter();
                            case JSON -> new JsonFormatter();
                        });
        queue.setLevel(Level.ALL);
        ROOT.addHandler(queue);
        ROOT.setLevel(
                switch (level) {
                    case TRACE, ALL -> Level.FINER;
                    case DEBUG, INFO, WARNING -> Level.WARNING;
                    case ERROR, OFF -> Level.SEVERE;
                });
        // A System.Logger level has the same number as its counterpart in java.util.logging.
        EPMESH.setLevel(Level.parse(Integer.toString(level.getSeverity())));
        Thread.setDefaultUncaughtExceptionHandler((thread, bug) ->
                EPMESH.log(Level.SEVERE, "thread " + thread.getName() + " has failed", bug));
    }

    /// Fails if [#setUp] could not open a file. Neither creates nor changes the file.
    public static void check(Path file) throws IOException {
        if (Files.notExists(file)) {
            Path target =
                    Files.isSymbolicLink(file)
                            ? file.resolveSibling(Files.readSymbolicLink(file))
                            : file;
            WriteTrial.in(Objects.requireNonNullElse(target.getParent(), target));
        } else {
            new LogFile(file, LogFile.MAX_BYTES).close();
        }
    }

    /// Waits briefly for pending lines. Call it when the peer stops.
    public static void flush() {
        queues().forEach(LogQueue::flush);
    }

    /// The number of lines dropped because the output was blocked or failed.
    public static long dropped() {
        return queues().mapToLong(LogQueue::dropped).sum();
    }

    private static Stream<LogQueue> queues() {
        return Stream.of(ROOT.getHandlers())
                .filter(LogQueue.class::isInstance)
                .map(LogQueue.class::cast);
    }
}
