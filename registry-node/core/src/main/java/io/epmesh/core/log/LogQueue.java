package io.epmesh.core.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;

/// Writes the log on its own thread, `log`, because the output may be a pipe that nobody reads, and
/// logging must not block. If the queue is full, lines are dropped and counted, and the count is
/// logged once the queue has drained. Thread-safe.
final class LogQueue extends Handler {
    static final int MAX_LINES = 8_192;

    /// Limits the total size of the queue, since one stack trace can be very long.
    static final long MAX_CHARACTERS = 1 << 20;

    /// How long a stopping peer waits for its last lines.
    private static final long FLUSH_MILLIS = 500;

    private final OutputStream out;
    private final BlockingQueue<Line> lines = new LinkedBlockingQueue<>(MAX_LINES);
    private final AtomicLong characters = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();

    /// Owned by the thread `log`.
    private long reportedDrops;

    /// @param onDone called once the line is written or dropped
    private record Line(String text, Runnable onDone) {}

    /// Starts the thread `log`, which owns `out` from then on.
    LogQueue(OutputStream out, Formatter formatter) {
        this.out = out;
        setFormatter(formatter);
        Thread.ofPlatform().name("log").daemon().start(this::run);
    }

    /// Formats the entry on the caller's thread, since its parameters may change later.
    @Override
    public void publish(LogRecord entry) {
        if (!isLoggable(entry)) {
            return;
        }
        String text = getFormatter().format(entry);
        Line line = new Line(text, () -> characters.addAndGet(-text.length()));
        if (characters.addAndGet(text.length()) > MAX_CHARACTERS || !lines.offer(line)) {
            line.onDone().run();
            dropped.incrementAndGet();
        }
    }

    long dropped() {
        return dropped.get();
    }

    /// Waits for the lines published before, but no longer than [#FLUSH_MILLIS].
    @Override
    public void flush() {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(FLUSH_MILLIS);
        CountDownLatch written = new CountDownLatch(1);
        try {
            if (lines.offer(
                    new Line("", written::countDown), FLUSH_MILLIS, TimeUnit.MILLISECONDS)) {
                var _ = written.await(end - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        flush();
    }

    private void run() {
        try {
            while (true) {
                Line line = lines.poll();
                if (line == null) {
                    reportDrops();
                    line = lines.take();
                }
                write(line.text());
                line.onDone().run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void reportDrops() {
        long now = dropped.get();
        if (now > reportedDrops) {
            LogRecord notice =
                    new LogRecord(
                            Level.WARNING,
                            "log: dropped %d lines because nobody read the output"
                                    .formatted(now - reportedDrops));
            notice.setLoggerName(DaemonLog.class.getName());
            reportedDrops = now;
            write(getFormatter().format(notice));
        }
    }

    private void write(String text) {
        try {
            out.write(text.getBytes(UTF_8));
        } catch (IOException closed) {
            dropped.incrementAndGet();
        }
    }
}
