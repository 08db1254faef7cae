package io.epmesh.base;

import io.epmesh.base.threads.IoThread;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.Ticker;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// An event loop with real sockets, whose clock only the test advances. So none of its timers fires
/// by itself, including Netty's for connecting and for TLS. Thread-safe.
public final class ManualIoThread extends IoThread {
    /// A loop that starts with its first task.
    public ManualIoThread() {
        super("manual-io");
    }

    /// Lets time pass. Returns when the loop has run its earlier tasks, has polled its sockets once
    /// more, and has run the timers that are due.
    public void advance(Duration time) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        execute(() -> {
            ((Clock) next().ticker()).nanos.addAndGet(time.toNanos());
            var _ = schedule(() -> done.complete(true), 0, TimeUnit.NANOSECONDS);
        });
        done.orTimeout(Waits.HANG_MILLIS, TimeUnit.MILLISECONDS).join();
    }

    /// Advances step by step while another thread makes a blocking call, and returns its result.
    public <T> T advanceDuring(Duration step, Callable<T> call) throws Exception {
        FutureTask<T> task = new FutureTask<>(call);
        Thread.ofPlatform().name("blocking-call").daemon().start(task);
        Waits.await()
                .until(() -> {
                    advance(step);
                    return task.isDone();
                });
        return task.get();
    }

    @Override
    public void stop(Duration timeout) {
        super.stop(Waits.HANG);
    }

    @Override
    public void stop(Runnable last, Duration timeout) {
        super.stop(last, Waits.HANG);
    }

    @Override
    protected IoEventLoop newChild(Executor executor, IoHandlerFactory poller, Object... args) {
        Clock clock = new Clock();
        return new SingleThreadIoEventLoop(this, executor, poller) {
            @Override
            public Ticker ticker() {
                return clock;
            }

            // Netty's pollers pass the real time, which would make every timer on the manual clock
            // appear overdue.
            @Override
            protected long delayNanos(long systemTime) {
                return super.delayNanos(clock.nanoTime());
            }
        };
    }

    /// The manual clock. Each reading advances it by a nanosecond, because Netty's loop does not
    /// shut down until some time has passed.
    private static final class Clock implements Ticker {
        final AtomicLong nanos = new AtomicLong();

        @Override
        public long initialNanoTime() {
            return 0;
        }

        @Override
        public long nanoTime() {
            return nanos.incrementAndGet();
        }

        @Override
        public void sleep(long delay, TimeUnit unit) {
            nanos.addAndGet(unit.toNanos(delay));
        }
    }
}
