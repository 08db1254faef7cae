package io.epmesh.gossip.stack;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.discovery.AddressBook;
import io.epmesh.gossip.discovery.JoinLoop;
import io.epmesh.gossip.discovery.JoinProblem;
import io.epmesh.gossip.discovery.MeshNetwork;
import io.epmesh.gossip.discovery.NetworkReport;
import io.epmesh.gossip.discovery.NetworkSettings;
import io.epmesh.gossip.discovery.PeerSearch;
import io.epmesh.gossip.jgroups.JGroupsProcess;
import io.epmesh.gossip.stack.StackPlan.JoinRole;
import io.epmesh.gossip.transport.Destination;
import io.epmesh.gossip.transport.KeyFile;
import io.epmesh.gossip.transport.MeshKey;
import io.epmesh.gossip.transport.PortCounters;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jgroups.protocols.TCPPING;
import org.jspecify.annotations.Nullable;

/// A network over the JGroups stack that the operator has configured.
///
/// The thread `gossip-join` reads the stack, and connects and closes its [StackChannel]. No other
/// caller waits for JGroups. A stack that cannot run is reported, and read again every few seconds.
/// If only its discovery source (a directory, database or bucket) is unavailable, the stack runs
/// without that source meanwhile, and contacts the remembered peers.
final class JGroupsStackNetwork implements MeshNetwork {
    private static final System.Logger LOG = System.getLogger(JGroupsStackNetwork.class.getName());

    /// The interval between checks of the key file, the other peers and this peer's address.
    private static final Duration POLL = Duration.ofSeconds(1);

    private static final Duration RETRY = Duration.ofSeconds(2);

    private static final Duration ALONE = Duration.ofSeconds(5);
    private static final Duration SOURCE = Duration.ofSeconds(8);
    private static final Duration CLOSE = Duration.ofSeconds(2);

    /// With `TUNNEL`, a peer that is alone at its GossipRouter for this many checks counts as the
    /// first peer of its mesh. Other peers need that long to reconnect to a router that has
    /// restarted.
    private static final int POLLS_AT_ROUTER = 4;

    private final StackSettings stack;
    private final NetworkSettings settings;
    private final BiConsumer<InetSocketAddress, InetSocketAddress> onBound;
    private final Consumer<MeshKey> onKey;
    private final PeerSearch search;
    private final PortCounters counters = new PortCounters();
    private final JoinLoop loop = new JoinLoop();

    private volatile Optional<StackChannel> channel = Optional.empty();

    /// Why the stack does not run, or finds nobody.
    private volatile Optional<JoinProblem> problem = Optional.empty();

    /// Why other hosts may not reach the address that the stack has bound.
    private volatile Optional<JoinProblem> bindWarning = Optional.empty();

    private volatile boolean isOnlySeed;
    private List<JoinProblem> ignored = List.of(); // owned by the thread gossip-join
    private @Nullable Binding logged; // owned by the thread gossip-join
    private int pollsAtRouter; // owned by the thread gossip-join

    JGroupsStackNetwork(
            StackSettings stack,
            NetworkSettings settings,
            BiConsumer<InetSocketAddress, InetSocketAddress> onBound,
            Consumer<MeshKey> onKey) {
        this.stack = stack;
        this.settings = settings;
        this.onBound = onBound;
        this.search = new PeerSearch(settings, ALONE, SOURCE);
        this.onKey = onKey;
    }

    @Override
    public void start(Listener listener) {
        JGroupsProcess.prepare();
        loop.start(Thread.ofPlatform().daemon(), search, RETRY, () -> attempt(listener));
    }

    @Override
    public void send(PeerId to, byte[] message) {
        if (channel.filter(it -> it.send(to, message)).isEmpty()) {
            counters.countUnsent();
        }
    }

    @Override
    public void send(PeerId to, long incarnation, byte[] message) {
        if (channel.filter(it -> it.send(to, incarnation, message)).isEmpty()) {
            counters.countUnsent();
        }
    }

    @Override
    public void sendToUnoccupied(byte[] message) {
        channel.ifPresent(it -> {
            it.sendToUnoccupied(search.book().living(), message);
            if (it.plan().dialsByItself()) {
                List<InetSocketAddress> due = search.book().dueAddresses();
                due.stream()
                        .filter(address -> search.book().met().contains(address))
                        .forEach(it::ask);
            }
        });
    }

    @Override
    public void view(Set<PeerId> living) {
        search.book().view(living);
    }

    @Override
    public boolean mayStartAlone() {
        return search.initial().remembersOthers() ? search.initial().isOver() : isOnlySeed;
    }

    @Override
    public boolean isOnlySeed() {
        return isOnlySeed;
    }

    /// The channel, while the stack runs.
    Optional<StackChannel> channel() {
        return channel;
    }

    @Override
    public PeerSearch search() {
        return search;
    }

    @Override
    public NetworkReport report() {
        NetworkReport found = search.report();
        List<JoinProblem> problems = new ArrayList<>(problem.stream().toList());
        // A doubtful bind address is a problem only while this peer is alone. Once it has met
        // others, the address is probably intended.
        boolean isAlone = search.book().living().isEmpty();
        bindWarning.filter(_ -> isAlone).ifPresent(problems::add);
        problems.addAll(found.problems());
        if (problems.isEmpty()
                && isAlone
                && !mayStartAlone()
                && channel.filter(it -> it.plan().joinRole() == JoinRole.NONE).isPresent()) {
            problems.addAll(
                    search.problems()
                            .ofDials(
                                    StackException.SETTING,
                                    search.problems().unconnected().stream()
                                            .filter(it -> !OwnAddresses.contains(it.getAddress()))
                                            .toList()));
        }
        return new NetworkReport(
                problems,
                found.otherKeys(),
                channel.map(it -> describe(it, bindWarning.filter(_ -> !isAlone).stream())));
    }

    private static NetworkReport.Stack describe(StackChannel running, Stream<JoinProblem> notes) {
        List<String> view =
                running.group().view().stream()
                        .map(it ->
                                MemberAddress.at(it)
                                        .map(run -> run.peer().toString())
                                        .orElseGet(it::toString))
                        .toList();
        return new NetworkReport.Stack(
                running.plan().protocols(),
                view,
                Stream.concat(running.plan().ignored().stream(), notes).toList());
    }

    @Override
    public PortCounters counters() {
        return counters;
    }

    @Override
    public long refused() {
        return channel.map(it -> it.sockets().rejectedCount()).orElse(0L);
    }

    @Override
    public void close() {
        loop.close(
                CLOSE,
                thread -> { // the coordinator is gone, or a protocol blocks
                    channel.ifPresent(it -> it.sockets().close());
                    thread.interrupt();
                });
    }

    private boolean attempt(Listener listener) throws InterruptedException {
        try (StackLog log = new StackLog()) {
            return attempt(listener, log, null);
        }
    }

    /// Runs the stack, and blocks until it stops. Returns false if it failed.
    ///
    /// @param absent the failure of a discovery source that this attempt leaves out; null to run
    ///   the whole stack
    private boolean attempt(Listener listener, StackLog log, @Nullable SourceException absent)
            throws InterruptedException {
        try {
            run(listener, log, absent);
            return true;
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception
                | LinkageError
                | ServiceConfigurationError e) { // plug-ins throw any of them
            counters.countFailedJoin();
            if (absent != null) {
                return false; // keep reporting the source's failure instead
            }
            Optional<JoinProblem> found = Optional.of(StackException.explain(stack.name(), e));
            if (!found.equals(problem) && loop.pause(Duration.ZERO)) {
                warn(found.get());
            }
            problem = found;
            return e instanceof SourceException source
                    && !search.book().met().isEmpty()
                    && attempt(listener, log, source);
        } finally {
            channel = Optional.empty();
        }
    }

    /// Runs the stack until [#close], until this peer's address or its routers change, or until the
    /// absent source is back.
    private void run(Listener listener, StackLog log, @Nullable SourceException absent)
            throws Exception {
        NetworkSettings.Place place = settings.place().get();
        search.seeds().setDefaultPort(place.port());
        List<InetSocketAddress> seeds = seeds();
        KeyFile key = settings.key().isPresent() ? new KeyFile(settings.key().get()) : null;
        StackPlan plan = plan(place, seeds);
        if (absent != null) {
            plan.standInFor(absent, TCPPING.class);
        }
        try (StackChannel opened = open(plan, listener);
                SourceWatch watch =
                        absent == null
                                ? watchSources(opened, log)
                                : new SourceWatch(() -> canOpen(place, listener))) {
            if (key != null) {
                use(key.key(), opened, listener);
            }
            opened.connect(() -> {
                bound(opened, place);
                discover(opened);
                channel = Optional.of(opened);
                listener.listening();
            });
            if (absent == null) {
                problem = Optional.empty();
            }
            pollsAtRouter = 0;
            do {
                if (key != null && key.isChanged()) {
                    use(key.key(), opened, listener);
                    LOG.log(Level.INFO, "gossip: the key file has changed; using the new key");
                }
                opened.stopDialling(search.book().gone());
                if (discover(opened)) {
                    opened.discoverNow();
                }
                askOutsider(opened);
                search.review();
                if (absent == null) {
                    review(opened, watch, log);
                } else if (watch.isConfirmed()) {
                    return;
                }
            } while (loop.pause(POLL)
                    && settings.place().get().equals(place)
                    && (plan.joinRole() != JoinRole.ROUTERS || seeds.containsAll(seeds())));
            search.review();
        }
    }

    private StackChannel open(StackPlan plan, Listener listener) throws Exception {
        return new StackChannel(plan, stack, settings, search.problems(), counters, listener);
    }

    private SourceWatch watchSources(StackChannel running, StackLog log) {
        return new SourceWatch(new StackSources(running, search.initial()::isSelf, log)::review);
    }

    /// Tries the whole stack without opening a port. Runs on the thread of a [SourceWatch].
    private boolean canOpen(NetworkSettings.Place place, Listener listener) {
        try {
            open(new StackPlan(stack, settings, place, seeds()), listener).close();
            return true;
        } catch (Exception e) { // JGroups declares nothing narrower
            problem = Optional.of(StackException.explain(stack.name(), e));
            return false;
        }
    }

    private StackPlan plan(NetworkSettings.Place place, List<InetSocketAddress> seeds)
            throws StackException {
        if (stack.plugins().isPresent()) {
            Plugins.install(stack.plugins().get());
        }
        StackPlan plan = new StackPlan(stack, settings, place, seeds);
        if (!plan.ignored().equals(ignored)) {
            ignored = plan.ignored();
            ignored.forEach(JGroupsStackNetwork::warn);
        }
        return plan;
    }

    private void bound(StackChannel opened, NetworkSettings.Place place) {
        Binding binding = Binding.of(opened.transport(), place);
        search.seeds().setDefaultPort(binding.joinPort());
        if (opened.plan().isTunnel()) { // port 0, so that no router counts as this peer
            InetSocketAddress nowhere = new InetSocketAddress(binding.bound().getAddress(), 0);
            search.listens(nowhere, nowhere);
        } else {
            search.listens(binding.bound(), binding.advertised());
        }
        Optional<JoinProblem> warning =
                Binding.warning(
                        opened.transport(),
                        place,
                        stack.given().contains("gossip-address")
                                || !settings.join().targets().isEmpty());
        if (!warning.equals(bindWarning)) {
            warning.ifPresent(JGroupsStackNetwork::warn);
        }
        bindWarning = warning;
        if (!binding.equals(logged)) {
            logged = binding;
            LOG.log(
                    Level.INFO,
                    "gossip-stack: the gossip address is {0}",
                    Addresses.text(binding.advertised()));
        }
        onBound.accept(binding.bound(), binding.advertised());
    }

    private void use(MeshKey key, StackChannel running, Listener listener) throws IOException {
        search.changeKey(key, listener);
        if (running.plan().hasTls()) {
            running.sockets().use(key);
        }
        onKey.accept(key);
    }

    private List<InetSocketAddress> seeds() {
        return search.seeds().of(_ -> true);
    }

    /// Sets the hosts of `TCPPING`. That protocol dials all its hosts every few seconds, and stays
    /// connected to those that answer. So the addresses of former peers are included only while
    /// this peer is alone.
    ///
    /// A living peer stays among the hosts until it is in the view. `TCPPING` remembers a peer by
    /// itself only if that peer is not among the hosts when they meet. And `MERGE3` compares views
    /// only with the peers that `TCPPING` asks, so without this the views might never merge.
    ///
    /// Returns whether gossip knows living peers that JGroups has not found. Until JGroups finds
    /// them, their updates arrive only through the peer that introduced them.
    private boolean discover(StackChannel running) {
        if (running.plan().joinRole() != JoinRole.PEERS) {
            return false;
        }
        AddressBook book = search.book();
        List<Destination> outsiders = outsiders(running.group());
        List<InetSocketAddress> hosts = new ArrayList<>(seeds());
        outsiders.forEach(it -> hosts.add(it.listens()));
        if (book.living().isEmpty()) {
            hosts.addAll(book.met());
            seeds().forEach(it -> search.seeds().alternativeTo(it).ifPresent(hosts::add));
        }
        running.discoverAt(
                hosts.stream()
                        .distinct()
                        .filter(it -> !search.initial().isSelf(it))
                        .limit(AddressBook.MAX_PER_SOURCE)
                        .toList());
        return outsiders.stream().anyMatch(it -> running.group().find(it.peer()).isEmpty());
    }

    /// The living peers that gossip knows, but JGroups' view lacks.
    private List<Destination> outsiders(Group group) {
        return search.book().living().stream()
                .filter(it -> group.find(it).filter(group.view()::contains).isEmpty())
                .flatMap(it -> search.book().find(it).stream())
                .toList();
    }

    /// Sends a discovery request to one random peer that gossip knows but JGroups' view lacks. The
    /// transport then learns that peer's address, and the views merge even while the stack's
    /// discovery source is unavailable.
    private void askOutsider(StackChannel running) {
        if (!running.plan().dialsByItself()) {
            return;
        }
        List<Destination> outsiders = outsiders(running.group());
        if (!outsiders.isEmpty()) {
            running.ask(
                    outsiders.get(ThreadLocalRandom.current().nextInt(outsiders.size())).listens());
        }
    }

    /// Decides whether this peer is the first of its mesh, and updates the reported problem from
    /// JGroups' log. Being alone is not enough to be first: the `join` setting, a GossipRouter or
    /// the [StackSources] must show that there is no other peer.
    private void review(StackChannel running, SourceWatch sources, StackLog log) {
        boolean isAlone = running.group().view().size() == 1;
        pollsAtRouter =
                isAlone && running.plan().isTunnel() && running.sockets().isAnswered()
                        ? pollsAtRouter + 1
                        : 0;
        if (pollsAtRouter >= POLLS_AT_ROUTER
                || (isAlone && sources.isConfirmed())
                || (running.plan().joinRole() == JoinRole.PEERS && search.initial().isOnlySeed())) {
            isOnlySeed = true;
        }
        if (!isAlone) {
            log.clear();
        }
        Optional<JoinProblem> lastWarning = log.lastWarning();
        if (problem.isEmpty()) {
            lastWarning.ifPresent(JGroupsStackNetwork::warn);
        }
        problem = lastWarning;
    }

    private static void warn(JoinProblem problem) {
        LOG.log(Level.WARNING, "{0}: {1}: {2}", problem.target(), problem.text(), problem.advice());
    }
}
