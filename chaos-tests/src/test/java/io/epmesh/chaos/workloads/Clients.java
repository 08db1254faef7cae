package io.epmesh.chaos.workloads;

import io.epmesh.chaos.history.History;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.nemesis.Cluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/// The clients of a run: their threads, and what they share. The run's thread starts and ends them;
/// any thread may use the rest.
public final class Clients {
    private static final int KNOWN_KEYS = 200;

    private final Cluster cluster;
    private final History history;
    private final ReadWriteLock writing = new ReentrantReadWriteLock(true);
    private final ConcurrentLinkedDeque<String> keys = new ConcurrentLinkedDeque<>();
    private final AtomicInteger values = new AtomicInteger();
    private final ClientTasks tasks = new ClientTasks();
    private final List<Runnable> ends = new ArrayList<>();
    private volatile int cycle;
    private volatile boolean ended;

    public Clients(Cluster cluster, History history) {
        this.cluster = cluster;
        this.history = history;
    }

    /// Starts a client thread whose sockets belong to a host.
    ///
    /// @param name the suffix of the thread's name
    /// @param client must return some time after [#hasEnded] becomes true
    void start(Host host, String name, Runnable client) {
        String fullName = host.name() + "-" + name;
        Thread _ = host.thread(fullName, tasks.add(fullName, client));
    }

    /// Starts a client that blocks in I/O. `end` is called at shutdown to unblock it.
    void start(Host host, String name, Runnable client, Runnable end) {
        ends.add(end);
        start(host, name, client);
    }

    /// Ends all clients.
    public void end() {
        ended = true;
        ends.forEach(Runnable::run);
    }

    /// Waits until all clients have ended, after [#end].
    ///
    /// @throws AssertionError if one ended with an exception
    public void join() throws InterruptedException {
        tasks.join();
    }

    public Cluster cluster() {
        return cluster;
    }

    List<Host> hosts() {
        return cluster.hosts().all();
    }

    /// Full name of the first raw node of a host.
    String node(Host host) {
        return cluster.plan().raw(host).getFirst();
    }

    public History history() {
        return history;
    }

    /// Writers hold the read lock; holding the write lock stops them all.
    public ReadWriteLock writing() {
        return writing;
    }

    /// The number of the current fault cycle. Writers use it to rotate their shared keys.
    public int cycle() {
        return cycle;
    }

    public void cycle(int now) {
        cycle = now;
    }

    boolean hasEnded() {
        return ended;
    }

    /// A value that was never used before.
    int nextValue() {
        return values.incrementAndGet();
    }

    /// Tells the readers about a key.
    void written(String key) {
        keys.add(key);
        if (keys.size() > KNOWN_KEYS) {
            keys.poll();
        }
    }

    /// Keys that were written recently.
    List<String> keys() {
        return List.copyOf(keys);
    }
}
