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

/// Asks one [Source] regularly, on its own threads, so that a source that hangs holds up nothing.
/// While it fails, its last answer stays in use.
public final class Poller implements AutoCloseable {
    /// Hosts that start together appear in a source one by one, so the first pauses are short.
    private static final long FIRST_PAUSE_MILLIS = 500;

    private static final long PATIENCE_SECONDS = 8;

    private final String name;
    private final Source source;
    private final Consumer<List<InetSocketAddress>> found;
    private final JoinProblems problems;
    private final CountDownLatch asked = new CountDownLatch(1);
    private final CountDownLatch closing = new CountDownLatch(1);

    /// Starts to ask.
    Poller(
            String name,
            Source source,
            Consumer<List<InetSocketAddress>> found,
            JoinProblems problems) {
        this.name = name;
        this.source = source;
        this.found = found;
        this.problems = problems;
        Thread.ofVirtual().name("join-timer").start(this::run);
    }

    /// Waits for the first answer or failure, at most until a time of [System#nanoTime].
    void awaitFirst(long deadline) throws InterruptedException {
        boolean _ = asked.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        closing.countDown();
    }

    private void run() {
        try {
            for (long pause = FIRST_PAUSE_MILLIS;
                    ;
                    pause = Math.min(2 * pause, Source.PAUSE.toMillis())) {
                ask();
                asked.countDown();
                for (int turn = 0; turn < source.turns(); turn++) {
                    long millis = ThreadLocalRandom.current().nextLong(pause * 4 / 5, pause);
                    if (closing.await(millis, TimeUnit.MILLISECONDS)) {
                        return;
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void ask() throws InterruptedException {
        FutureTask<Source.Found> question = new FutureTask<>(source::find);
        // A resolver or a network file system would block the carrier of a virtual thread.
        Thread asking = Thread.ofPlatform().daemon().name("join-source").start(question);
        if (!asking.join(Duration.ofSeconds(PATIENCE_SECONDS))) {
            fails(Fault.HANGS, "no answer within %d s".formatted(PATIENCE_SECONDS));
        }
        try {
            Source.Found answer = question.get();
            found.accept(answer.addresses());
            answer.flaw()
                    .ifPresentOrElse(flaw -> fails(Fault.FLAWED, flaw), () -> problems.works(name));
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
