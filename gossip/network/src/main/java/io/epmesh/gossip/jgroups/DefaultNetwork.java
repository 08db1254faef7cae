package io.epmesh.gossip.jgroups;

import io.epmesh.base.threads.IoThread;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.discovery.AddressBook;
import io.epmesh.gossip.discovery.Beacon;
import io.epmesh.gossip.discovery.Beacons;
import io.epmesh.gossip.discovery.JoinLoop;
import io.epmesh.gossip.discovery.JoinProblem;
import io.epmesh.gossip.discovery.JoinProblems;
import io.epmesh.gossip.discovery.JoinTarget;
import io.epmesh.gossip.discovery.JoinWarnings;
import io.epmesh.gossip.discovery.MeshNetwork;
import io.epmesh.gossip.discovery.NetworkReport;
import io.epmesh.gossip.discovery.NetworkSettings;
import io.epmesh.gossip.discovery.PeerSearch;
import io.epmesh.gossip.discovery.Seeds;
import io.epmesh.gossip.transport.GossipPort;
import io.epmesh.gossip.transport.Hello;
import io.epmesh.gossip.transport.KeyFile;
import io.epmesh.gossip.transport.MeshKey;
import io.epmesh.gossip.transport.PortCounters;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jgroups.Address;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;

/// The default network, over a JGroups channel with our own transport ([GossipChannel]).
///
/// The thread `gossip-join` owns the channel from the first attempt to listen until it is closed.
/// This thread and the event loop of the [GossipPort] call the listener, which may only enqueue.
public final class DefaultNetwork implements MeshNetwork {
    /// Maximum size of a message in bytes. Longer ones are dropped and counted.
    public static final int MAX_MESSAGE_BYTES = 512 * 1_024;

    private static final System.Logger LOG = System.getLogger(DefaultNetwork.class.getName());

    /// How often a peer checks its address at first, while names are being resolved.
    private static final long FIRST_POLL_MILLIS = 250;

    private static final int FIRST_POLLS = 4;

    /// The clock and the waiting times of a network.
    ///
    /// @param loops makes the event loop for each attempt to join
    /// @param unacknowledged see [GossipPort#UNACKNOWLEDGED]
    /// @param poll between two checks of the key file and of this peer's address
    /// @param retry the least pause after a failed attempt to join
    /// @param alone a peer that is alone for this long logs why; hosts start a moment apart
    /// @param source a source that takes longer is reported as hanging
    /// @param close the longest that [#close] waits
    record Timing(
            Supplier<IoThread> loops,
            Duration unacknowledged,
            Duration poll,
            Duration retry,
            Duration alone,
            Duration source,
            Duration close) {
        static final Timing DEFAULTS =
                new Timing(
                        () -> new IoThread("gossip-io"),
                        GossipPort.UNACKNOWLEDGED,
                        Duration.ofSeconds(3),
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(5),
                        Duration.ofSeconds(8),
                        Duration.ofSeconds(2));
    }

    private final Timing timing;
    private final NetworkSettings settings;
    private final BiConsumer<InetSocketAddress, InetSocketAddress> onBound;
    private final Consumer<MeshKey> onKey;
    private final PeerSearch search;
    private final AddressBook book;
    private final JoinProblems problems;
    private final Seeds seeds;
    private final PortCounters counters = new PortCounters();
    private final JoinLoop loop = new JoinLoop();

    /// The top of the connected channel; null before and after.
    private volatile @Nullable MembershipProtocol joined;

    /// Transport of the last attempt to join.
    private volatile @Nullable NettyTransport transport;

    private volatile List<InetAddress> extraAddresses = List.of();

    private @Nullable KeyFile keyFile; // owned by the thread gossip-join
    private final JoinWarnings warnings = new JoinWarnings(); // owned by the thread gossip-join

    /// A network that does nothing before [#start].
    ///
    /// @param settings which mesh to join, and as which peer
    /// @param onBound called on the thread `gossip-join` each time the port is bound, with the
    ///   bound address and the one that others dial
    /// @param onKey called on the thread `gossip-join` with each key that is used, if there is a
    ///   key file
    public DefaultNetwork(
            NetworkSettings settings,
            BiConsumer<InetSocketAddress, InetSocketAddress> onBound,
            Consumer<MeshKey> onKey) {
        this(settings, onBound, onKey, Timing.DEFAULTS);
    }

    DefaultNetwork(
            NetworkSettings settings,
            BiConsumer<InetSocketAddress, InetSocketAddress> onBound,
            Consumer<MeshKey> onKey,
            Timing timing) {
        this.timing = timing;
        this.settings = settings;
        this.onBound = onBound;
        this.search = new PeerSearch(settings, timing.alone(), timing.source());
        this.onKey = onKey;
        this.book = search.book();
        this.problems = search.problems();
        this.seeds = search.seeds();
    }

    @Override
    public void start(Listener listener) {
        JGroupsProcess.prepare();
        loop.start(Thread.ofVirtual(), search, timing.retry(), () -> attempt(listener));
    }

    /// Tries the directory of `join = file:DIRECTORY`, without listing this peer in it.
    ///
    /// @return why a peer could not use the directory
    public static Optional<JoinProblem> check(JoinTarget.Directory target, String meshName) {
        JGroupsProcess.prepare();
        FilePing list = new FilePing(target.path(), meshName, new PeerId(0, 0));
        try {
            list.check();
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(
                    new JoinProblem(target.label(), String.valueOf(e.getMessage()), list.advice()));
        }
    }

    @Override
    public PortCounters counters() {
        return counters;
    }

    @Override
    public long refused() {
        NettyTransport now = transport;
        return now == null ? 0 : now.refused();
    }

    @Override
    public PeerSearch search() {
        return search;
    }

    @Override
    public void alsoListenOn(List<InetAddress> addresses) {
        extraAddresses = List.copyOf(addresses);
    }

    @Override
    public List<InetAddress> firstCalledAt() {
        return Optional.ofNullable(transport)
                .map(it -> it.port().firstCalledAt())
                .orElse(List.of());
    }

    @Override
    public NetworkReport report() {
        return search.report();
    }

    @Override
    public boolean mayStartAlone() {
        return search.initial().isOver();
    }

    @Override
    public boolean isOnlySeed() {
        return search.initial().isOnlySeed();
    }

    @Override
    public void view(Set<PeerId> living) {
        book.view(living);
    }

    @Override
    public void send(PeerId to, byte[] message) {
        book.findForSending(to)
                .ifPresentOrElse(
                        it -> transmit(PeerAddress.of(it), message), counters::countUnsent);
    }

    @Override
    public void send(PeerId to, long incarnation, byte[] message) {
        book.find(to, incarnation)
                .ifPresentOrElse(
                        it -> transmit(PeerAddress.of(it), message), counters::countUnsent);
    }

    @Override
    public void sendToUnoccupied(byte[] message) {
        if (joined != null) {
            book.dueAddresses().forEach(address -> transmit(new IpAddress(address), message));
        }
    }

    /// Best effort: a message that cannot be sent is only counted.
    private void transmit(Address to, byte[] message) {
        MembershipProtocol top = joined;
        if (top == null || message.length > MAX_MESSAGE_BYTES) {
            counters.countUnsent();
        } else {
            top.send(to, message);
        }
    }

    @Override
    public void close() {
        loop.close(
                timing.close(),
                _ ->
                        LOG.log(
                                Level.WARNING,
                                "gossip: still closing after {0} ms",
                                timing.close().toMillis()));
    }

    /// Joins the mesh, and blocks until the network is closed or this peer's address changes.
    /// Returns false if the attempt failed.
    private boolean attempt(Listener listener) throws InterruptedException {
        NetworkSettings.Place place = settings.place().get();
        try (NettyTransport bottom = bind(place, listener);
                Beacons beacons = beacons(bottom.port())) {
            transport = bottom;
            search.listens(bottom.port().address(), bottom.listens());
            onBound.accept(
                    new InetSocketAddress(place.address(), bottom.port().address().getPort()),
                    bottom.listens());
            MembershipProtocol top = new MembershipProtocol(book, listener);
            try (GossipChannel channel = new GossipChannel(settings, bottom, top, seeds)) {
                joined = top;
                listener.listening();
                warnings.joined();
                serve(place, channel, bottom.port(), beacons, listener);
            } finally {
                joined = null;
            }
            return true;
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            counters.countFailedJoin();
            warnings.failed(settings.meshName(), place, e);
            return false;
        }
    }

    private NettyTransport bind(NetworkSettings.Place place, Listener listener) throws IOException {
        keyFile = settings.key().isPresent() ? new KeyFile(settings.key().get()) : null;
        if (keyFile != null) {
            search.changeKey(keyFile.key(), listener);
            onKey.accept(keyFile.key());
        }
        Hello hello =
                new Hello(Hello.mesh(settings.meshName()), settings.self(), settings.incarnation());
        return new NettyTransport(
                hello,
                place,
                Optional.ofNullable(keyFile).map(KeyFile::key),
                counters,
                listener,
                problems,
                timing);
    }

    /// Starts multicast discovery. Returns null if it is not configured or not available, in which
    /// case only the other `join` targets are used.
    private @Nullable Beacons beacons(GossipPort port) {
        for (JoinTarget target : settings.join().targets()) {
            if (target instanceof JoinTarget.Multicast multicast) {
                return beacons(multicast, port.address());
            }
        }
        return null;
    }

    private @Nullable Beacons beacons(JoinTarget.Multicast target, InetSocketAddress bound) {
        Beacon own =
                new Beacon(true, bound.getPort(), Hello.mesh(settings.meshName()), settings.self());
        try {
            Beacons started =
                    new Beacons(
                            own,
                            bound.getAddress(),
                            target.port(),
                            Optional.ofNullable(keyFile).map(KeyFile::key),
                            new Beacons.Mesh(
                                    peer -> book.living().contains(peer),
                                    heard -> seeds.offer(target, heard)));
            problems.works(target.label());
            return started;
        } catch (IOException e) {
            problems.fails(
                    JoinProblems.Fault.FAILS,
                    new JoinProblem(
                            target.label(),
                            "is not available: " + e.getMessage(),
                            "name hosts in join instead"));
            return null;
        }
    }

    /// Applies new keys and views while this peer is in the mesh. Returns on [#close], or when its
    /// address has changed.
    private void serve(
            NetworkSettings.Place place,
            GossipChannel channel,
            GossipPort port,
            @Nullable Beacons beacons,
            Listener listener)
            throws InterruptedException, IOException {
        int round = 0;
        long poll = timing.poll().toMillis();
        do {
            if (keyFile != null && keyFile.isChanged()) {
                MeshKey next = keyFile.key();
                search.changeKey(next, listener);
                port.use(next);
                onKey.accept(keyFile.key());
                if (beacons != null) {
                    beacons.use(keyFile.key());
                }
                LOG.log(Level.INFO, "gossip: the key file has changed; using the new key");
            }
            port.alsoListenOn(extraAddresses);
            channel.refresh();
            search.review();
            round++;
        } while (loop.pause(
                        Duration.ofMillis(
                                round < FIRST_POLLS ? Math.min(FIRST_POLL_MILLIS, poll) : poll))
                && settings.place().get().equals(place));
        search.review();
    }
}
