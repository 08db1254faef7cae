package io.epmesh.cli.terminal;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One line on standard output that says what a slow command is doing. It appears after the
/// command's first second, and only if standard input and output are a terminal. Thread-safe.
public final class Progress {
    private static final Duration DELAY = Duration.ofSeconds(1);
    private static final Duration REFRESH = Duration.ofMillis(200);
    private static final String ERASE_LINE = "\r\033[K";

    private final Terminal terminal;
    private final long startedAt;
    private @Nullable Supplier<String> text;
    private boolean isShown;

    /// Erases the line when it is closed, so that other output can follow.
    public interface Step extends AutoCloseable {
        @Override
        void close();
    }

    Progress(Terminal terminal) {
        this.terminal = terminal;
        this.startedAt = terminal.timing().nanoTime().getAsLong();
    }

    /// Call this when the command begins. The thread that refreshes the line ends with the program.
    @SuppressWarnings("SystemConsoleNull") // JDK 25 has no console without a terminal
    public static Progress start(Terminal terminal) {
        Progress progress = new Progress(terminal);
        if (System.console() != null && !"dumb".equals(terminal.environment().get("TERM"))) {
            Thread.ofPlatform()
                    .name("progress")
                    .daemon()
                    .start(() -> {
                        while (true) {
                            LockSupport.parkNanos(REFRESH.toNanos());
                            progress.refresh();
                        }
                    });
        }
        return progress;
    }

    /// Shows a text until the step is closed.
    ///
    /// @param current is called on another thread
    public synchronized Step show(Supplier<String> current) {
        text = current;
        return this::erase;
    }

    synchronized void refresh() {
        long elapsed = terminal.timing().nanoTime().getAsLong() - startedAt;
        if (text != null && elapsed >= DELAY.toNanos()) {
            terminal.out().print(ERASE_LINE + text.get());
            terminal.out().flush();
            isShown = true;
        }
    }

    private synchronized void erase() {
        if (isShown) {
            terminal.out().print(ERASE_LINE);
            terminal.out().flush();
        }
        text = null;
        isShown = false;
    }
}
