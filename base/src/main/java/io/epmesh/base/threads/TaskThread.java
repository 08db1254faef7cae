package io.epmesh.base.threads;

import java.lang.System.Logger.Level;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Consumer;

/// A single-threaded scheduled executor that reports every task that throws. The JDK's executors
/// leave the exception in a future that nobody reads, and stop repeating the task. Thread-safe.
public final class TaskThread extends ScheduledThreadPoolExecutor {
    private static final System.Logger LOG = System.getLogger(TaskThread.class.getName());

    private final String name;
    private final Consumer<Throwable> onBug;

    /// The thread starts with the first task.
    ///
    /// @param onBug receives a task's exception, on that thread. After [#shutdown] the exception is
    ///   only logged, because the task's resources may already be closed
    public TaskThread(String name, Consumer<Throwable> onBug) {
        super(1, task -> Thread.ofPlatform().name(name).daemon().unstarted(task));
        this.name = name;
        this.onBug = onBug;
    }

    @Override
    protected void afterExecute(Runnable task, Throwable thrown) {
        super.afterExecute(task, thrown);
        if (task instanceof Future<?> done && done.state() == Future.State.FAILED) {
            Throwable bug = done.exceptionNow();
            if (isShutdown()) {
                LOG.log(
                        Level.WARNING,
                        "{0}: a task failed while the peer was stopping: {1}",
                        name,
                        bug);
            } else {
                onBug.accept(bug);
            }
        }
    }
}
