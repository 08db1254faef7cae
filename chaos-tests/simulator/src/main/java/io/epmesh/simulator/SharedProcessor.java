package io.epmesh.simulator;

import static io.epmesh.simulator.VirtualTime.MILLI;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;

/// The cores of one machine on which all peers run, as in a laboratory or on a busy host. Threads
/// take turns, as under a fair scheduler. So a peer that has little to do stays prompt, and does
/// not notice by its own timers how late the others are.
final class SharedProcessor {
    private static final long TIME_SLICE = 3 * MILLI;

    /// What a peer spends time on. The costs are roughly those of a virtual machine that has just
    /// started, and still loads and interprets its code.
    enum Work {
        START(700 * MILLI, Lane.GOSSIP),
        TICK(MILLI / 10, Lane.GOSSIP),
        FIRST_MESSAGE(150 * MILLI, Lane.GOSSIP),
        MESSAGE(MILLI, Lane.GOSSIP),
        FIRST_HANDSHAKE(200 * MILLI, Lane.TLS),
        HANDSHAKE(15 * MILLI, Lane.TLS);

        private final long nanos;
        private final Lane lane;

        Work(long nanos, Lane lane) {
            this.nanos = nanos;
            this.lane = lane;
        }
    }

    private enum Lane {
        GOSSIP,
        TLS
    }

    private record ThreadId(SimulatedPeer peer, Lane lane) {}

    private static final class Task {
        final Runnable done;
        long remaining;

        Task(long nanos, Runnable done) {
            this.remaining = nanos;
            this.done = done;
        }
    }

    private final VirtualTime time;
    private final Map<ThreadId, Queue<Task>> threads = new HashMap<>();

    /// Threads that have a task and wait for a core.
    private final Queue<Queue<Task>> runnable = new ArrayDeque<>();

    private int idleCores;
    private int slowdown = 1;

    SharedProcessor(VirtualTime time, int cores) {
        this.time = time;
        this.idleCores = cores;
    }

    /// Makes all new work cost so many times as much, as if other programs ran too.
    void slowDown(int factor) {
        slowdown = factor;
    }

    /// Calls `done` when a thread of the peer has done this work, after its earlier work.
    void run(SimulatedPeer peer, Work work, Runnable done) {
        Queue<Task> thread =
                threads.computeIfAbsent(new ThreadId(peer, work.lane), _ -> new ArrayDeque<>());
        thread.add(new Task(work.nanos * slowdown, done));
        if (thread.size() == 1) {
            runnable.add(thread);
            dispatch();
        }
    }

    /// How many threads wait for a core.
    int waiting() {
        return runnable.size();
    }

    private void dispatch() {
        while (idleCores > 0 && !runnable.isEmpty()) {
            idleCores--;
            work(runnable.remove(), TIME_SLICE);
        }
    }

    /// A thread keeps its core until its slice is used up or it has no more tasks.
    private void work(Queue<Task> thread, long slice) {
        Task task = thread.element();
        long nanos = Math.min(task.remaining, slice);
        task.remaining -= nanos;
        time.after(
                nanos,
                () -> {
                    if (task.remaining == 0) {
                        task.done.run();
                        thread.remove();
                    }
                    if (!thread.isEmpty() && nanos < slice) {
                        work(thread, slice - nanos);
                        return;
                    }
                    if (!thread.isEmpty()) {
                        runnable.add(thread);
                    }
                    idleCores++;
                    dispatch();
                });
    }
}
