package io.epmesh.gossip.jgroups;

import io.epmesh.gossip.Network;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.transport.GossipPort;
import io.epmesh.gossip.transport.Hello;
import io.epmesh.gossip.transport.KeyFile;
import io.epmesh.gossip.transport.MeshKey;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Message.Flag;
import org.jgroups.Message.TransientFlag;
import org.jgroups.Receiver;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.TCPPING;
import org.jgroups.stack.AddressGenerator;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;

/// A [Network] over a JGroups channel, which has no protocol except its transport
/// ([NettyTransport]). Callers find out themselves which peers are running.
///
/// The thread `gossip-join` owns the channel from the first attempt to listen until it is closed.
/// This thread and the event loop of the [GossipPort] call the listener, which may only enqueue.
public final class JGroupsNetwork implements Network {
    /// Maximum size of a message in bytes. Longer ones are dropped and counted.
    public static final int MAX_MESSAGE_BYTES = 512 * 1_024;

    private static final System.Logger LOG = System.getLogger(JGroupsNetwork.class.getName());

    private static final long CLOSE_MILLIS = 2_000;
    private static final long RETRY_MILLIS = 1_000;
    private static final long FOLLOW_MILLIS = 3_000;

    /// How often seeds are looked up at first, while names are being resolved.
    private static final long FIRST_SEED_MILLIS = 50;

    private static final int FIRST_SEED_ROUNDS = 20;

    private final JGroupsSettings settings;
    private final Consumer<InetSocketAddress> bound;
    private final Consumer<MeshKey> keyed;
    private final AddressBook book = new AddressBook();
    private final Candidates candidates = new Candidates(System::nanoTime);
    private final LongAdder dropped = new LongAdder();
    private final LongAdder failedJoins = new LongAdder();
    private final CountDownLatch closing = new CountDownLatch(1);

    /// The connected channel; null before and after.
    private volatile @Nullable JChannel joined;

    private volatile @Nullable InetSocketAddress listening;

    /// The address that others dial.
    private volatile @Nullable InetSocketAddress dialled;

    /// Transport of the last attempt to join.
    private volatile @Nullable NettyTransport transport;

    private @Nullable KeyFile keyFile; // owned by the thread gossip-join
    private final JoinWarnings warnings = new JoinWarnings(); // owned by the thread gossip-join
    private @Nullable Thread join; // guarded by this

    /// A network that does nothing before [#start].
    ///
    /// @param settings which mesh to join, and as which peer
    /// @param bound called on the thread `gossip-join` each time the port is bound, with the
    ///   address that others dial
    /// @param keyed called on the thread `gossip-join` with each key that is used, if there is a
    ///   key file
    public JGroupsNetwork(
            JGroupsSettings settings, Consumer<InetSocketAddress> bound, Consumer<MeshKey> keyed) {
        this.settings = settings;
        this.bound = bound;
        this.keyed = keyed;
    }

    @Override
    public synchronized void start(Listener listener) {
        if (join != null) {
            throw new IllegalStateException("already started");
        }
        JGroupsProcess.prepare();
        join = Thread.ofVirtual().name("gossip-join").start(() -> member(listener));
    }

    /// Where this peer listens; empty until it is bound.
    ///
    /// @return the address that other peers may use as a seed
    public Optional<InetSocketAddress> localAddress() {
        return Optional.ofNullable(listening);
    }

    /// Messages that were not sent since the start: they were too long, the peer's address was
    /// unknown, or this peer did not listen yet. Later losses are not known.
    ///
    /// @return a count that only rises
    public long dropped() {
        return dropped.sum();
    }

    /// Failed attempts to join since the start.
    ///
    /// @return a count that only rises
    public long failedJoins() {
        return failedJoins.sum();
    }

    /// Connections and frames that were refused since the last attempt to join.
    ///
    /// @return a count that restarts with each attempt to join
    public long refused() {
        NettyTransport now = transport;
        return now == null ? 0 : now.refused();
    }

    /// The number of addresses where this peer may look for others.
    int candidates() {
        return candidates.all().size();
    }

    /// Adds an address that the mesh knows, since most peers have never contacted this one.
    /// Thread-safe.
    ///
    /// @param peer any peer
    /// @param incarnation of the peer; the newest one counts
    /// @param listens where it is dialled, resolved
    public void learn(PeerId peer, long incarnation, InetSocketAddress listens) {
        if (!peer.equals(settings.self())) {
            book.learn(peer, incarnation, listens);
            candidates.met(listens);
        }
    }

    @Override
    public void send(PeerId to, byte[] message) {
        Optional<InetSocketAddress> place =
                to.equals(settings.self()) ? Optional.empty() : book.find(to);
        if (place.isPresent()) {
            carry(place.get(), message);
        } else {
            dropped.increment();
        }
    }

    @Override
    public void sendToStranger(byte[] message) {
        if (joined != null) {
            InetSocketAddress own = dialled;
            candidates
                    .next(place -> place.equals(own) || !book.at(place).isEmpty())
                    .ifPresent(place -> carry(place, message));
        }
    }

    /// Best effort: a message that cannot be sent is only counted.
    private void carry(InetSocketAddress place, byte[] message) {
        JChannel channel = joined;
        if (channel == null || message.length > MAX_MESSAGE_BYTES) {
            dropped.increment();
            return;
        }
        try {
            channel.send(
                    new BytesMessage(new IpAddress(place.getAddress(), place.getPort()), message)
                            .setFlag(Flag.NO_RELIABILITY)
                            .setFlag(TransientFlag.DONT_LOOPBACK));
        } catch (Exception _) {
            dropped.increment(); // closed meanwhile
        }
    }

    @Override
    public synchronized void close() {
        closing.countDown();
        try {
            if (join != null && !join.join(java.time.Duration.ofMillis(CLOSE_MILLIS))) {
                LOG.log(Level.WARNING, "gossip: still closing after {0} ms", CLOSE_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Joins, again after each failure or change of address, until [#close].
    private void member(Listener listener) {
        Optional<RememberedPeers> memory = settings.seeds().remembered().map(RememberedPeers::new);
        memory.ifPresent(it -> it.load().forEach(candidates::met));
        try {
            while (closing.getCount() > 0) {
                if (attempt(listener, memory)) {
                    continue;
                }
                long jitter = ThreadLocalRandom.current().nextLong(RETRY_MILLIS);
                if (closing.await(RETRY_MILLIS + jitter, TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Returns whether this peer was a member. It has left by then.
    private boolean attempt(Listener listener, Optional<RememberedPeers> memory)
            throws InterruptedException {
        JGroupsSettings.Place place = settings.place().get();
        try (GossipPort port = bind(place);
                Beacons beacons = beacons(port)) {
            listening = port.address();
            InetSocketAddress listens = place.listens(port.address());
            dialled = listens;
            bound.accept(listens);
            try (JChannel channel = channel(port, listens, new Incoming(listener, listens))) {
                channel.connect(settings.meshName());
                joined = channel;
                listener.listens();
                warnings.joined();
                stay(place, port, beacons, memory);
                joined = null;
            }
            return true;
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            failedJoins.increment();
            warnings.failed(settings.meshName(), place, e);
            return false;
        }
    }

    private GossipPort bind(JGroupsSettings.Place place) throws Exception {
        keyFile = settings.keyFile().isPresent() ? KeyFile.open(settings.keyFile().get()) : null;
        if (keyFile != null) {
            keyed.accept(keyFile.key());
        }
        return GossipPort.bind(
                hello(),
                new InetSocketAddress(place.address(), place.port()),
                Optional.ofNullable(keyFile).map(KeyFile::key));
    }

    /// Without multicast, only the seeds are left.
    private @Nullable Beacons beacons(GossipPort port) {
        if (settings.seeds().beaconPort().isEmpty()) {
            return null;
        }
        try {
            return Beacons.start(
                    new Beacon(
                            true,
                            port.address().getPort(),
                            Hello.mesh(settings.meshName()),
                            settings.self()),
                    port.address().getAddress(),
                    settings.seeds().beaconPort().getAsInt(),
                    Optional.ofNullable(keyFile).map(KeyFile::key),
                    candidates::heard);
        } catch (IOException e) {
            LOG.log(Level.WARNING, "join: multicast is not available: {0}", e.getMessage());
            return null;
        }
    }

    /// Applies new keys and seeds while this peer is a member. Returns on [#close], or when its
    /// address has changed.
    private void stay(
            JGroupsSettings.Place place,
            GossipPort port,
            @Nullable Beacons beacons,
            Optional<RememberedPeers> memory)
            throws InterruptedException, IOException {
        int round = 0;
        do {
            if (keyFile != null && keyFile.isChanged()) {
                port.use(keyFile.key());
                keyed.accept(keyFile.key());
                if (beacons != null) {
                    beacons.use(keyFile.key());
                }
                LOG.log(Level.INFO, "gossip: the key file has changed; using the new key");
            }
            candidates.configure(settings.seeds().configured().get());
            memory.ifPresent(it -> it.store(candidates.met()));
            round++;
        } while (!closing.await(
                        round < FIRST_SEED_ROUNDS ? FIRST_SEED_MILLIS : FOLLOW_MILLIS,
                        TimeUnit.MILLISECONDS)
                && settings.place().get().equals(place));
        memory.ifPresent(it -> it.store(candidates.met()));
    }

    private JChannel channel(GossipPort port, InetSocketAddress listens, Incoming incoming)
            throws Exception {
        NettyTransport fresh = new NettyTransport(port, listens, incoming);
        transport = fresh;
        JChannel channel = new JChannel(fresh);
        channel.name(HexFormat.of().toHexDigits(settings.self().low()));
        channel.addAddressGenerator(incoming);
        channel.setReceiver(incoming);
        return channel;
    }

    private Hello hello() {
        return new Hello(Hello.mesh(settings.meshName()), settings.self(), settings.incarnation());
    }

    /// Receives messages and events while this peer listens.
    private final class Incoming implements Receiver, AddressGenerator, NettyTransport.Listener {
        /// The JGroups protocol by which peers of version 1 look for members.
        private static final short DISCOVERY = ClassConfigurator.getProtocolId(TCPPING.class);

        private final Listener listener;
        private final InetSocketAddress listens;

        Incoming(Listener listener, InetSocketAddress listens) {
            this.listener = listener;
            this.listens = listens;
        }

        @Override
        @SuppressWarnings("deprecation") // the other one falls back to it
        public Address generateAddress() {
            return new PeerAddress(settings.self(), settings.incarnation(), listens).generate();
        }

        @Override
        public void receive(Message message) {
            Optional<PeerAddress> sender = PeerAddress.of(message.getSrc());
            if (sender.isEmpty()) {
                return; // not one of ours
            }
            PeerAddress from = sender.get();
            learn(from.peer(), from.incarnation(), from.listens());
            NettyTransport current = transport;
            if (current != null) {
                current.lives(from.listens());
            }
            byte[] array = message.getArray();
            if (message.getHeader(DISCOVERY) != null) {
                listener.asked(from.peer());
            } else if (message.isFlagSet(Flag.NO_RELIABILITY)
                    && message instanceof BytesMessage
                    && message.getLength() <= MAX_MESSAGE_BYTES
                    && array != null) {
                int offset = message.getOffset();
                listener.received(Arrays.copyOfRange(array, offset, offset + message.getLength()));
            }
        }

        @Override
        public void closed(PeerId peer) {
            listener.missed(peer);
        }

        @Override
        public void unreachable(InetSocketAddress place) {
            book.at(place).forEach(listener::missed);
        }

        @Override
        public void gone(InetSocketAddress place) {
            book.at(place).forEach(listener::suspected);
        }
    }
}
