package io.epmesh.gossip.transport;

import io.epmesh.base.Waits;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/// Records what a class logs while this is open. Safe for any thread.
@SuppressWarnings("exports") // tests are no part of the module's interface
public final class Warnings extends Handler implements AutoCloseable {
    private final Logger logger;
    private final List<String> lines = new CopyOnWriteArrayList<>();

    private Warnings(Logger logger) {
        this.logger = logger;
    }

    public static Warnings of(Class<?> type) {
        Warnings warnings = new Warnings(Logger.getLogger(type.getName()));
        warnings.logger.addHandler(warnings);
        return warnings;
    }

    public List<String> lines() {
        return lines;
    }

    /// Waits until at least `count` lines have been logged.
    public void await(int count) {
        Waits.await().until(this::lines, all -> all.size() >= count);
    }

    @Override
    public void publish(LogRecord line) {
        lines.add(new SimpleFormatter().formatMessage(line));
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        logger.removeHandler(this);
    }
}
