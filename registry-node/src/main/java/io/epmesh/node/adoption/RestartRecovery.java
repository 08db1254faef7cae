package io.epmesh.node.adoption;

import io.epmesh.base.system.KernelBoot;
import io.epmesh.base.system.ListeningSockets;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.epmd.EpmdServer;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.epmd.requests.Adoptions;
import io.epmesh.node.config.Configuration;
import io.epmesh.node.disk.UnwrittenFile;
import io.epmesh.node.handshake.DistributionHandshake;
import io.epmesh.node.local.LocalNodes;
import io.epmesh.node.local.RegistrationListener;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Records this host's registrations while the peer runs, and at the next start adopts those whose
/// nodes are proven to be the same. Call [#adopt] first, before EPMD listens. After that it is
/// thread-safe.
public final class RestartRecovery implements AutoCloseable {
    private static final Logger LOG = System.getLogger(RestartRecovery.class.getName());

    /// How long startup waits for proofs. All proofs by socket together take a millisecond.
    private static final Duration START_TIMEOUT = Duration.ofMillis(900);

    private static final String FILE = "registrations.journal";
    private static final long FIRST_CHECK_MILLIS = 1_000;
    private static final long CHECK_INTERVAL_MILLIS = 3_000;

    private final LocalNodes nodes;
    private final Predicate<InetAddress> mayRegister;
    private final Consumer<Throwable> onBug;
    private final Deadlines deadlines;
    private final Prover prover;
    private final List<RecordedNode> remembered;
    private final long creationFloor;
    private final RegistrationLog log;
    private final Recorder recorder;
    private final AtomicBoolean verifying = new AtomicBoolean();

    /// Nodes that were still undecided when startup stopped waiting.
    private final List<RecordedNode> undecided = new ArrayList<>();

    private volatile AdoptedNodes adopted;

    /// Reads the registration log. Starts empty if the data directory cannot be used.
    ///
    /// @param mayRegister whether a source on another host may register nodes here
    /// @param onBug called if a bug stops a background task; the peer must then stop too
    public RestartRecovery(
            Configuration configuration,
            LocalNodes nodes,
            DistributionHandshake handshake,
            Predicate<InetAddress> mayRegister,
            Consumer<Throwable> onBug,
            Deadlines deadlines) {
        this.nodes = nodes;
        this.mayRegister = mayRegister;
        this.onBug = onBug;
        this.deadlines = deadlines;
        this.prover =
                new Prover(
                        handshake,
                        ListeningSockets::read,
                        OwnAddresses::contains,
                        configuration.epmd()::mayAsk);
        this.log = open(configuration);
        this.remembered = log.nodes();
        this.creationFloor = log.creationFloor();
        this.recorder =
                new Recorder(
                        log,
                        ListeningSockets::read,
                        OwnAddresses::contains,
                        nodes::identityOf,
                        nodes::hasDeclined,
                        onBug,
                        deadlines);
        this.adopted = adoptedNodes(List.of());
    }

    private static RegistrationLog open(Configuration configuration) {
        try {
            return log(configuration);
        } catch (IOException e) {
            LOG.log(
                    Level.ERROR,
                    "registrations: cannot be saved ({0}): a restart would lose them",
                    e.toString());
            return RegistrationLog.unopened(file(configuration), KernelBoot.id(), e);
        }
    }

    /// Opens the registration log of a data directory, for the configured EPMD port. Nobody else
    /// may have it open.
    static RegistrationLog log(Configuration configuration) throws IOException {
        RegistrationLog log = RegistrationLog.open(file(configuration), KernelBoot.id());
        log.usePort(configuration.epmd().port(), new SavedPort(configuration).lastServed());
        return log;
    }

    private static Path file(Configuration configuration) {
        return configuration.dataDir().resolve(FILE);
    }

    /// {@return the registration log, if it cannot be written}
    public Optional<UnwrittenFile> unwritten() {
        return log.unwritten();
    }

    /// An upper bound of all creations handed out.
    public long creationFloor() {
        return creationFloor;
    }

    /// Decides which registrations to keep.
    ///
    /// @param imported registrations of another epmd, which are newer than the remembered ones
    public Adoptions adopt(List<RecordedNode> imported) throws InterruptedException {
        Map<NodeName, RecordedNode> candidates = new LinkedHashMap<>();
        remembered.forEach(node -> candidates.put(node.name(), node));
        imported.forEach(node -> candidates.merge(node.name(), node, RestartRecovery::newer));
        long begin = System.nanoTime();
        Map<RecordedNode, Proof> proofs =
                prover.prove(candidates.values(), deadlines.of(START_TIMEOUT));
        List<RecordedNode> proven = new ArrayList<>();
        List<NodeName> dropped = new ArrayList<>();
        for (RecordedNode node : candidates.values()) {
            Proof proof =
                    mayStay(node) ? proofs.getOrDefault(node, Proof.UNIDENTIFIED) : Proof.NONE;
            switch (proof) {
                case PROVEN -> proven.add(node);
                case UNIDENTIFIED, UNCHECKED -> undecided.add(node);
                case NONE -> dropped.add(node.name());
            }
        }
        adopted = adoptedNodes(proven);
        Map<Registration, RecordedNode> begun = new LinkedHashMap<>();
        List<Registration> registrations = adopted.registrations();
        for (int i = 0; i < registrations.size(); i++) {
            publish(registrations.get(i), proven.get(i));
            begun.put(registrations.get(i), proven.get(i));
        }
        recorder.begin(begun, undecided);
        if (!candidates.isEmpty()) {
            LOG.log(
                    Level.INFO,
                    "adopted {0} of {1} registrations in {2} ms, dropped: {3}, still checking: {4}",
                    proven.size(),
                    candidates.size(),
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin),
                    dropped,
                    undecided.stream().map(RecordedNode::name).toList());
        }
        return adopted;
    }

    private void publish(Registration registration, RecordedNode node) {
        nodes.adopted(registration, node.description());
        if (node.declined()) {
            nodes.declined(registration);
        }
    }

    /// Whether `register-allow`, which may have changed, still allows the node.
    private boolean mayStay(RecordedNode node) {
        return OwnAddresses.contains(node.source()) || mayRegister.test(node.source());
    }

    /// Prefers the recorded entry if both describe the same node, because it has more detail than
    /// another epmd provides.
    private static RecordedNode newer(RecordedNode remembered, RecordedNode imported) {
        boolean same =
                remembered.socket().isPresent()
                        && remembered.socket().equals(imported.socket())
                        && remembered.info().equals(imported.info());
        return same ? remembered : imported;
    }

    private AdoptedNodes adoptedNodes(List<RecordedNode> proven) {
        return new AdoptedNodes(proven, prover, contestThreads(), this::handedOver);
    }

    /// Not virtual: to read the kernel's tables would keep the carriers from all other virtual
    /// threads. The queue has one task for each name at most. Idle threads end.
    private static Executor contestThreads() {
        int count = Runtime.getRuntime().availableProcessors();
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(
                        count,
                        count,
                        10,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().name("contest").daemon().factory());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /// Called on the EPMD event loop.
    private void handedOver(Registration before, Registration successor) {
        nodes.handedOver(before, successor); // first: the recorder reads the description from there
        recorder.registered(successor);
    }

    /// {@return the listener that remembers registrations for the next start}
    public RegistrationListener recorder() {
        return recorder;
    }

    /// Call this when a node has identified itself, or has declined to.
    public void nodeIdentified() {
        recorder.nodeIdentified();
        adopted.learn(nodes::identityOf);
    }

    /// Starts to verify the adopted nodes periodically, and to retry the undecided ones.
    public void start(EpmdServer epmd, ScheduledExecutorService scheduler) {
        if (adopted.registrations().isEmpty() && undecided.isEmpty()) {
            return;
        }
        adopted.registrations().forEach(nodes::announce);
        var _ =
                scheduler.scheduleWithFixedDelay(
                        () -> verify(epmd),
                        FIRST_CHECK_MILLIS,
                        CHECK_INTERVAL_MILLIS,
                        TimeUnit.MILLISECONDS);
        retryUndecided(
                new UndecidedNodes(undecided, prover, UndecidedNodes.PAUSES, deadlines),
                epmd,
                scheduler);
    }

    private void retryUndecided(
            UndecidedNodes waiting, EpmdServer epmd, ScheduledExecutorService scheduler) {
        BlockingTask round =
                () -> {
                    waiting.runRound(node -> adoptLate(epmd, node), node -> giveUp(epmd, node));
                    retryUndecided(waiting, epmd, scheduler);
                };
        if (waiting.pause().isPresent()) {
            long millis = waiting.pause().get().toMillis();
            var _ = scheduler.schedule(() -> runInBackground(round), millis, TimeUnit.MILLISECONDS);
        }
    }

    /// One round at a time, on its own thread.
    private void verify(EpmdServer epmd) {
        if (verifying.compareAndSet(false, true)) {
            runInBackground(() -> {
                try {
                    adopted.verify(registration -> drop(epmd, registration));
                } finally {
                    verifying.set(false);
                }
            });
        }
    }

    private interface BlockingTask {
        void run() throws InterruptedException;
    }

    private void runInBackground(BlockingTask task) {
        Thread.ofVirtual()
                .name("adopted")
                .uncaughtExceptionHandler((_, bug) -> onBug.accept(bug))
                .start(() -> {
                    try {
                        task.run();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    } catch (RejectedExecutionException e) {
                        // the peer is stopping
                    }
                });
    }

    private void adoptLate(EpmdServer epmd, RecordedNode node) {
        epmd.adopt(
                node::registration,
                adopted,
                registration ->
                        registration.ifPresentOrElse(
                                each -> adoptedLate(each, node), () -> recorder.forget(node)));
    }

    /// Called on the EPMD event loop.
    private void adoptedLate(Registration registration, RecordedNode node) {
        adopted.add(registration, node);
        publish(registration, node);
        recorder.adopted(registration, node);
        LOG.log(Level.INFO, "adopted late, its node is alive: {0}", node.name());
        nodes.announce(registration);
    }

    /// Forgets the node on the EPMD event loop. A stopping peer has shut that loop down, so it does
    /// not forget nodes whose handshakes its own shutdown aborted.
    private void giveUp(EpmdServer epmd, RecordedNode node) {
        epmd.executor()
                .execute(() -> {
                    LOG.log(
                            Level.INFO,
                            "not adopted, no proof that its node is alive: {0}",
                            node.name());
                    recorder.forget(node);
                });
    }

    private static void drop(EpmdServer epmd, Registration registration) {
        LOG.log(Level.INFO, "dropped, no proof that its node is alive: {0}", registration.name());
        epmd.drop(registration);
    }

    @Override
    public void close() {
        recorder.close();
    }
}
