package io.epmesh.gossip.jgroups;

import io.epmesh.base.ManualIoThread;
import io.epmesh.base.Waits;
import io.epmesh.base.threads.IoThread;
import io.epmesh.gossip.Network;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.discovery.JoinTarget;
import io.epmesh.gossip.discovery.NetworkSettings;
import io.epmesh.gossip.jgroups.DefaultNetwork.Timing;
import io.epmesh.gossip.transport.KeySource;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// A peer that records its network's events, and lets a test wait for them. It runs a simplified
/// membership protocol: another peer counts as up from its first message until its host refuses a
/// connection. There are no timeouts, since the machine may be busy. Thread-safe.
final class TestPeer implements Network.Listener, AutoCloseable {
    private static final long HELLO_MILLIS = 20;

    /// The network's polling and retry interval. No assertion depends on its value.
    private static final Duration PAUSE = Duration.ofMillis(50);

    private static final String HELLO = "hello ";

    final PeerId id;
    final DefaultNetwork network;
    private final List<String> received = new ArrayList<>();
    private final List<PeerId> suspected = new ArrayList<>();
    private final List<PeerId> missed = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private final Map<PeerId, Met> met = new HashMap<>();
    private final AtomicInteger keys = new AtomicInteger();
    private final Set<PeerId> known = new HashSet<>();
    private final NetworkSettings settings;
    private final ScheduledExecutorService talker =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("test-peer").factory());
    private Set<PeerId> members = Set.of();

    private long longestGap;
    private volatile Optional<InetSocketAddress> bound = Optional.empty();

    /// Another peer, as passed on to others: `ID INCARNATION ADDRESS PORT`.
    private record Met(String line, long at) {}

    private TestPeer(NetworkSettings settings, Timing timing) {
        this.settings = settings;
        id = settings.self();
        network =
                new DefaultNetwork(
                        settings,
                        (at, _) -> bound = Optional.of(at),
                        _ -> keys.incrementAndGet(),
                        timing);
        network.start(this);
        var _ = talker.scheduleWithFixedDelay(this::talk, 0, HELLO_MILLIS, TimeUnit.MILLISECONDS);
    }

    /// Sends the list of peers to all known peers, and to any peer at a seed.
    synchronized void talk() {
        if (localAddress().isEmpty()) {
            return;
        }
        InetSocketAddress place = settings.place().get().listens(localAddress().get());
        String own =
                "%s %d %s %d"
                        .formatted(
                                id,
                                settings.incarnation(),
                                place.getAddress().getHostAddress(),
                                place.getPort());

        StringBuilder text = new StringBuilder(HELLO).append(own);
        met.values().forEach(it -> text.append(',').append(it.line()));
        byte[] hello = text.toString().getBytes(StandardCharsets.UTF_8);
        network.view(met.keySet());
        network.sendToUnoccupied(hello.clone());
        known.forEach(each -> network.send(each, hello.clone()));
        Set<PeerId> now = new HashSet<>(met.keySet());
        now.add(id);
        if (!members.equals(now)) {
            members = Set.copyOf(now);
            events.add("members " + members.size());
            notifyAll();
        }
    }

    /// Handles a peer list. Its first entry is the sender, which then counts as up. The other peers
    /// are contacted, and count as up once they answer.
    private void hear(String hello) {
        List<String> lines = List.of(hello.substring(HELLO.length()).split(",", -1));
        for (String line : lines) {
            List<String> words = List.of(line.split(" ", -1));
            PeerId peer = PeerId.parse(words.get(0));
            if (!peer.equals(id)) {
                network.search()
                        .book()
                        .learn(
                                peer,
                                Long.parseLong(words.get(1)),
                                new InetSocketAddress(
                                        InetAddress.ofLiteral(words.get(2)),
                                        Integer.parseInt(words.get(3))));
                known.add(peer);
            }
        }
        PeerId sender = PeerId.parse(lines.getFirst().substring(0, 32));
        if (!sender.equals(id)) {
            Met now = new Met(lines.getFirst(), System.nanoTime());
            Met before = met.put(sender, now);
            longestGap = Math.max(longestGap, before == null ? 0 : now.at() - before.at());
        }
    }

    static TestPeer start(NetworkSettings settings) {
        return start(settings, timing(Timing.DEFAULTS.loops(), Waits.HANG, Waits.HANG));
    }

    static TestPeer start(NetworkSettings settings, Timing timing) {
        return new TestPeer(settings, timing);
    }

    /// Starts a peer whose port neither times out nor redials until the test advances the clock of
    /// `loop`.
    static TestPeer start(NetworkSettings settings, ManualIoThread loop) {
        return start(settings, timing(() -> loop, Waits.HANG, Waits.HANG));
    }

    /// Short polling intervals. Except for `alone` and `source`, timeouts are so long that only a
    /// hung test reaches them.
    static Timing timing(Supplier<IoThread> loops, Duration alone, Duration source) {
        return new Timing(loops, Waits.HANG, PAUSE, PAUSE, alone, source, Waits.HANG);
    }

    static TestPeer start(int number, InetSocketAddress... seeds) {
        return start(settings("test", number, InetAddress.getLoopbackAddress(), 0, seeds));
    }

    static NetworkSettings settings(
            String mesh, int number, InetAddress bind, int port, InetSocketAddress... seeds) {
        return settings(mesh, number, bind, port, List.of(seeds), Optional.empty());
    }

    static NetworkSettings settings(
            String mesh,
            int number,
            InetAddress bind,
            int port,
            List<InetSocketAddress> seeds,
            Optional<Path> key) {
        var place = new NetworkSettings.Place(bind, port, Optional.empty());
        return new NetworkSettings(
                mesh,
                new PeerId(number, number),
                1,
                () -> place,
                seeds(seeds),
                key.map(KeySource::of));
    }

    static NetworkSettings.Join seeds(List<InetSocketAddress> seeds) {
        return new NetworkSettings.Join(
                seeds.stream()
                        .<JoinTarget>map(it ->
                                new JoinTarget.Peer(
                                        it.getAddress().getHostAddress(),
                                        it.getPort(),
                                        OptionalInt.empty()))
                        .toList(),
                Optional.empty());
    }

    /// Starts a peer that advertises another address than the bound one.
    static TestPeer behind(
            InetSocketAddress advertised,
            int number,
            Optional<Path> key,
            InetSocketAddress... seeds) {
        var place =
                new NetworkSettings.Place(
                        InetAddress.getLoopbackAddress(), 0, Optional.of(advertised));
        return start(
                new NetworkSettings(
                        "test",
                        new PeerId(number, number),
                        1,
                        () -> place,
                        seeds(List.of(seeds)),
                        key.map(KeySource::of)));
    }

    /// Stops sending to a peer, as gossip does when one has left.
    synchronized void forget(PeerId peer) {
        known.remove(peer);
    }

    void awaitProblem(String text) throws InterruptedException, TimeoutException {
        await(
                text,
                _ -> network.report().problems().stream().anyMatch(it -> it.text().contains(text)));
    }

    /// Waits until this peer has used `count` keys, including its initial key.
    void awaitKeys(int count) throws InterruptedException, TimeoutException {
        await(count + " keys", _ -> keys.get() >= count);
    }

    /// Forgets the events so far.
    synchronized void beginToWatch() {
        events.clear();
        missed.clear();
        longestGap = 0;
    }

    /// The peers whose last connection ended without a goodbye.
    synchronized List<PeerId> missed() {
        return List.copyOf(missed);
    }

    /// The longest time between two hellos of a peer.
    synchronized Duration longestGap() {
        return Duration.ofNanos(longestGap);
    }

    @Override
    public void listening() {}

    @Override
    public synchronized void received(byte[] message) {

        String text = new String(message, StandardCharsets.UTF_8);
        if (text.startsWith(HELLO)) {
            hear(text);
        } else {
            received.add(text);
        }
        notifyAll();
    }

    @Override
    public void connecting(PeerId peer) {}

    @Override
    public void unreachable(PeerId peer) {}

    @Override
    public synchronized void disconnected(PeerId peer) {
        missed.add(peer);
        notifyAll();
    }

    @Override
    public synchronized void connectionRefused(PeerId peer, long incarnation) {
        suspected.add(peer);
        met.remove(peer);
        events.add("suspected");
        notifyAll();
    }

    /// Waits until this peer has `count` peers, including itself.
    TestPeer awaitMembers(int count) throws InterruptedException, TimeoutException {
        await("view of " + count, peer -> peer.members.size() == count);
        return this;
    }

    /// Runs `send` repeatedly until this peer has received `text`.
    void awaitReceived(String text, Runnable send) throws InterruptedException, TimeoutException {
        await(
                "message " + text,
                peer -> {
                    boolean arrived = peer.received.contains(text);
                    if (!arrived) {
                        send.run();
                    }
                    return arrived;
                });
    }

    void awaitSuspected(PeerId peer) throws InterruptedException, TimeoutException {
        await("suspicion of " + peer, it -> it.suspected.contains(peer));
    }

    void awaitFailedJoins(int count) throws InterruptedException, TimeoutException {
        await("failed join", peer -> peer.network.counters().failedJoins() >= count);
    }

    /// Where this peer listens; empty until it is bound.
    Optional<InetSocketAddress> localAddress() {
        return bound;
    }

    /// Waits until this peer listens at `address`.
    void awaitAddress(InetAddress address) throws InterruptedException, TimeoutException {
        await(
                "address " + address,
                peer ->
                        peer.localAddress()
                                .filter(it -> it.getAddress().equals(address))
                                .isPresent());
    }

    void awaitDropped(long count) throws InterruptedException, TimeoutException {
        await(count + " dropped", peer -> peer.network.counters().unsent() == count);
    }

    /// Waits until this peer listens, and returns its address.
    InetSocketAddress address() throws InterruptedException, TimeoutException {
        await("address", peer -> peer.localAddress().isPresent());
        return localAddress().orElseThrow();
    }

    synchronized Set<PeerId> members() {
        return members;
    }

    synchronized List<String> received() {
        return List.copyOf(received);
    }

    /// Member counts and suspicions, in the order in which they were reported.
    synchronized List<String> events() {
        return List.copyOf(events);
    }

    void send(PeerId to, String text) {
        network.send(to, text.getBytes(StandardCharsets.UTF_8));
    }

    void broadcast(String text) {
        members().stream().filter(each -> !each.equals(id)).forEach(each -> send(each, text));
    }

    @Override
    public void close() {
        talker.shutdownNow();
        network.close();
    }

    synchronized void await(String what, Predicate<TestPeer> condition)
            throws InterruptedException, TimeoutException {
        long deadline = System.nanoTime() + Waits.HANG.toNanos();
        while (!condition.test(this)) {
            if (System.nanoTime() - deadline >= 0) {
                throw new TimeoutException(
                        "%s: no %s in %d s; members %s, suspected %s, problems %s"
                                .formatted(
                                        id,
                                        what,
                                        Waits.HANG.toSeconds(),
                                        members,
                                        suspected,
                                        network.report().problems()));
            }
            wait(20); // some conditions change without a notification
        }
    }
}
