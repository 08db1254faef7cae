package io.epmesh.epmd.registry;

import io.epmesh.epmd.admission.EpmdLimits;
import io.epmesh.epmd.nodes.Claim;
import io.epmesh.epmd.nodes.NodeEffect;
import io.epmesh.epmd.nodes.NodeEvent;
import io.epmesh.epmd.nodes.NodeRecord;
import io.epmesh.epmd.nodes.NodeRecord.RegistrationState;
import io.epmesh.epmd.nodes.NodeTable;
import io.epmesh.epmd.nodes.Now;
import io.epmesh.epmd.nodes.Refusal;
import io.epmesh.epmd.nodes.RegistrationHolder;
import io.epmesh.epmd.protocol.EpmdRequest.Alive2;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.Unsigned;
import io.epmesh.epmd.sockets.Locality;
import io.netty.util.concurrent.EventExecutor;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Gives the [NodeTable] its events and the time, and carries out its effects. Owned by the event
/// loop; only [#post] and [#recover] are for other threads.
public final class Registry {
    private static final System.Logger LOG = System.getLogger(Registry.class.getName());

    private final NodeTable table;
    private final NodeHost host;
    private final EventExecutor loop;
    private final HalfOpen halfOpen;
    private final Locality locality = new Locality(System::nanoTime);
    private final long start;

    /// The steps of the table that have yet to run. Performing an effect may cause a new event,
    /// which waits here until the remaining effects of the current step are done.
    private final Deque<Function<Now, List<NodeEffect>>> steps = new ArrayDeque<>();

    private boolean isStepping;
    private boolean isClosed;

    /// The only timer. It may be earlier than the table's next deadline, but never later.
    private @Nullable Future<?> timer;

    private long timerAt = Now.NEVER;

    /// Non-null while [#recover] waits for the first checks. Messages about single nodes are then
    /// logged at DEBUG, because the caller of [#recover] logs a summary.
    private @Nullable CountDownLatch recovery;

    /// @param creationFloor 32 bits: the highest creation that earlier server processes assigned
    public Registry(EventExecutor loop, EpmdLimits limits, long creationFloor, NodeHost host) {
        this(loop, limits, creationFloor, host, HalfOpen.ofThisSystem(loop));
    }

    public Registry(
            EventExecutor loop,
            EpmdLimits limits,
            long creationFloor,
            NodeHost host,
            HalfOpen halfOpen) {
        this.table =
                new NodeTable(
                        limits.registrations(),
                        limits.registrationsPerSource(),
                        limits.takenNameGrace(),
                        Unsigned.u32("creationFloor", creationFloor),
                        host::mayProbe);
        this.host = host;
        this.loop = loop;
        this.halfOpen = halfOpen;
        this.start = loop.ticker().nanoTime();
    }

    /// {@return the table, which callers must only read}
    public NodeTable table() {
        return table;
    }

    /// See [NodeTable#nameFor].
    public NodeName nameFor(NodeName name, String hostPart, InetAddress source) {
        return table.nameFor(name, hostPart, source, isInOtherNamespace(source));
    }

    public void claim(Alive2 request, InetAddress source, RegistrationHolder holder) {
        if (!hasGivenUp(request.name(), holder)) {
            handle(
                    new NodeEvent.Claimed(
                            new Claim(request, source, isInOtherNamespace(source), holder)));
        }
    }

    /// Whether a claimant has already disconnected, and the name has a recovered record that no
    /// connection holds. Such a claim must be dropped. A node abandons a request after ten seconds
    /// and retries. If the abandoned request took over the record, its closed connection would
    /// delete it.
    private boolean hasGivenUp(NodeName name, RegistrationHolder claimant) {
        return table.node(name).filter(it -> it.state() != RegistrationState.HELD).isPresent()
                && claimant.hasHungUp();
    }

    private boolean isInOtherNamespace(InetAddress source) {
        return !locality.isLocal(source, InetAddress.getLoopbackAddress());
    }

    public void handle(NodeEvent event) {
        run(now -> table.step(event, now));
    }

    /// Queues an event for the event loop. Any thread may call this.
    public void post(NodeEvent event) {
        try {
            loop.execute(() -> {
                for (Claim claim : table.underReview(event.name())) {
                    if (hasGivenUp(claim.name(), claim.holder())) {
                        handle(new NodeEvent.Left(claim.name(), claim.holder()));
                    }
                }
                handle(event);
            });
        } catch (RejectedExecutionException closed) {
            // The server is closing. The node is checked again after the next start.
        }
    }

    /// Adds the nodes that registered before this server started, and blocks until each has had one
    /// liveness check. Call this before the server listens, and not on the event loop.
    ///
    /// @param nodes oldest first, with distinct names
    /// @param timeout how long to wait for replies to probes. A node whose recorded socket still
    ///   listens needs no probe, and so cannot time out
    /// @return the nodes that were not dropped
    public List<NodeRecord> recover(List<NodeEvent.Recovered> nodes, Duration timeout)
            throws InterruptedException {
        CountDownLatch checked = new CountDownLatch(1);
        loop.execute(() -> {
            recovery = checked;
            run(now -> nodes.stream().flatMap(it -> table.step(it, now).stream()).toList());
        });
        boolean _ = checked.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        return loop.submit(
                        () -> {
                            recovery = null;
                            return nodes.stream()
                                    .flatMap(it -> table.node(it.name()).stream())
                                    .toList();
                        })
                .sync()
                .getNow();
    }

    private void run(Function<Now, List<NodeEffect>> step) {
        if (isClosed) {
            return;
        }
        steps.add(step);
        if (isStepping) {
            return;
        }
        isStepping = true;
        while (!steps.isEmpty()) {
            try {
                steps.remove().apply(new Now(nanos(), Instant.now())).forEach(this::perform);
            } catch (RuntimeException bug) {
                host.failed(bug);
            }
        }
        isStepping = false;
        setTimer();
        if (recovery != null && !table.isRecovering()) {
            recovery.countDown();
        }
    }

    private long nanos() {
        return loop.ticker().nanoTime() - start;
    }

    private void setTimer() {
        if (table.nextDeadline() < timerAt) {
            if (timer != null) {
                timer.cancel(false);
            }
            timerAt = table.nextDeadline();
            timer = loop.schedule(this::tick, timerAt - nanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void tick() {
        timer = null;
        timerAt = Now.NEVER;
        run(table::tick);
    }

    private void perform(NodeEffect effect) {
        switch (effect) {
            case NodeEffect.Grant(var holder, var node) -> tell(holder, () -> grant(holder, node));
            case NodeEffect.Refuse(var holder, var reason) ->
                    tell(holder, () -> holder.refused(reason));
            case NodeEffect.Dismiss(var holder) -> holder.stopped();
            case NodeEffect.Put(var node) -> {
                if (!host.put(node)) {
                    LOG.log(
                            Level.WARNING,
                            "too many nodes on this host to publish {0}",
                            node.name());
                }
            }
            case NodeEffect.Remove(var node) -> host.remove(node);
            case NodeEffect.Log(String message) ->
                    LOG.log(recovery == null ? Level.INFO : Level.DEBUG, message);
            case NodeEffect.CheckConnection check ->
                    check.holder()
                            .connection()
                            .ifPresentOrElse(
                                    it ->
                                            halfOpen.check(
                                                    it, isHalfOpen -> checked(check, isHalfOpen)),
                                    () -> checked(check, false));
            case NodeEffect.Inspect(var node) -> host.inspect(node, this::post);
            case NodeEffect.ReadSockets request -> host.readSockets(request, this::post);
            case NodeEffect.Dial dial -> host.dial(dial, this::post);
        }
    }

    /// Answers a claim. If that throws, only the claimant's connection is closed.
    private static void tell(RegistrationHolder holder, Runnable answer) {
        try {
            answer.run();
        } catch (RuntimeException bug) {
            LOG.log(Level.ERROR, "bug while answering a registration", bug);
            holder.stopped();
        }
    }

    private void grant(RegistrationHolder holder, NodeRecord node) {
        if (host.put(node)) {
            holder.granted(node.registration());
        } else {
            handle(new NodeEvent.Left(node.name(), holder));
            holder.refused(Refusal.FULL);
        }
    }

    private void checked(NodeEffect.CheckConnection check, boolean isHalfOpen) {
        if (isHalfOpen) {
            check.holder().stopped();
        }
        handle(new NodeEvent.StillHeld(check.name(), check.holder(), check.claimant()));
    }

    /// Ignores all further events. The server is about to close its connections, which must not be
    /// mistaken for the exit of their nodes.
    public void close() {
        isClosed = true;
    }
}
