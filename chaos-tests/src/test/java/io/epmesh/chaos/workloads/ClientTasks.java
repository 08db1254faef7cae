package io.epmesh.chaos.workloads;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/// Clients that run on other threads. A client that ends with an exception records no more
/// operations, so its history would look valid. [#join] therefore fails the run. Used by one
/// thread.
final class ClientTasks {
    private final List<Task> tasks = new ArrayList<>();

    private record Task(String name, Future<?> result) {}

    /// Returns what the client's thread must run.
    Runnable add(String name, Runnable client) {
        FutureTask<?> task = new FutureTask<>(client, null);
        tasks.add(new Task(name, task));
        return task;
    }

    /// Waits until all clients have ended.
    ///
    /// @throws AssertionError as soon as it finds one that ended with an exception
    void join() throws InterruptedException {
        for (Task task : tasks) {
            try {
                task.result().get();
            } catch (ExecutionException e) {
                throw new AssertionError(
                        "the client " + task.name() + " failed: " + e.getCause(), e.getCause());
            }
        }
    }
}
