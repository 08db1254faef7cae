package io.epmesh.gossip.discovery;

import io.epmesh.gossip.discovery.JoinProblems.Fault;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Polls one [Source] on its own threads, so that a source that hangs blocks nothing else. While
/// the source fails, its last answer stays in use.
public final class Poller implements AutoCloseable {
    /// Hosts that start together appear in a source one by one, so the first intervals are short.
    private static final long FIRST_INTERVAL_MILLIS = 500;

    private final String name;
    private final Source source;
    private final Duration timeout;
    private final Consumer<List<InetSocketAddress>> found;
    private final JoinProblems problems;
    private final CountDownLatch polled = new CountDownLatch(1);
    private final CountDownLatch closing = new CountDownLatch(1);

    /// Starts polling at once.
    ///
    /// @param timeout after which a source is reported as hanging
    Poller(
            String name,
            Source source,
            Duration timeout,
            Consumer<List<InetSocketAddress>> found,
            JoinProblems problems) {
        this.name = name;
        this.source = source;
        this.timeout = timeout;
        this.found = found;
        this.problems = problems;
        Thread.ofVirtual().name("join-timer").start(this::run);
    }

    /// Waits for the first answer or failure, at most until a time of [System#nanoTime].
    void awaitFirst(long deadline) throws InterruptedException {
        boolean _ = polled.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        closing.countDown();
    }

    private void run() {
        try {
            for (long interval = FIRST_INTERVAL_MILLIS;
                    ;
                    interval = Math.min(2 * interval, Source.INTERVAL.toMillis())) {
                poll();
                polled.countDown();
                for (int i = 0; i < source.intervals(); i++) {
                    long millis = ThreadLocalRandom.current().nextLong(interval * 4 / 5, interval);
                    if (closing.await(millis, TimeUnit.MILLISECONDS)) {
                        return;
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void poll() throws InterruptedException {
        FutureTask<Source.Found> task = new FutureTask<>(source::find);
        // A resolver or a network file system would block the carrier of a virtual thread.
        Thread thread = Thread.ofPlatform().daemon().name("join-source").start(task);
        if (!thread.join(timeout)) {
            fails(Fault.HANGS, "no answer within %d s".formatted(timeout.toSeconds()));
        }
        try {
            Source.Found answer = task.get();
            found.accept(answer.addresses());
            answer.warning()
                    .ifPresentOrElse(
                            warning -> fails(Fault.WARNS, warning), () -> problems.works(name));
        } catch (ExecutionException e) {
            fails(
                    Fault.FAILS,
                    String.valueOf(
                            e.getCause() instanceof IOException expected
                                    ? expected.getMessage()
                                    : e.getCause()));
        }
    }

    private void fails(Fault fault, String text) {
        problems.fails(fault, new JoinProblem(name, text, source.advice()));
    }
}
