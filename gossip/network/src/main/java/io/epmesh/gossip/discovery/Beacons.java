package io.epmesh.gossip.discovery;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.transport.MeshKey;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Finds the peers of this network by UDP multicast, without seeds. [BeaconTimer] decides when a
/// peer sends. Packets stay on the link.
///
/// The thread `gossip-beacon` owns the sockets.
public final class Beacons implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Beacons.class.getName());

    /// The multicast groups. The IPv4 group is administratively scoped, and the IPv6 group is
    /// link-local.
    private static final InetAddress GROUP_IPV4 = InetAddress.ofLiteral("239.255.69.80");

    private static final InetAddress GROUP_IPV6 = InetAddress.ofLiteral("ff12::4550:4d42");

    public static final int MAX_HEARD = 64;

    /// How long a beacon's address is kept. Any group of peers that is still running sends several
    /// beacons in this time.
    private static final Duration EXPIRY = Duration.ofSeconds(30);

    /// Callbacks into the mesh, called on the thread `gossip-beacon`.
    ///
    /// @param isLiving whether a peer counts as running
    /// @param heard receives the addresses of recent beacons
    public record Mesh(Predicate<PeerId> isLiving, Consumer<List<InetSocketAddress>> heard) {}

    private final Beacon own;
    private final InetSocketAddress group;
    private final InetAddress source;
    private final MulticastSocket receiver;
    private final DatagramSocket sender;
    private final Mesh mesh;
    private final byte[] buffer = new byte[Beacon.MAX_LENGTH + 1];
    private final BeaconTimer timer = new BeaconTimer(new SplittableRandom(), System.nanoTime());
    private final Cache<InetSocketAddress, PeerId> heard =
            Caffeine.newBuilder()
                    .maximumSize(MAX_HEARD)
                    .expireAfterWrite(EXPIRY)
                    .executor(Runnable::run)
                    .build();
    private volatile Optional<MeshKey> key;
    private boolean warned;

    /// Starts to send and receive.
    ///
    /// @param own the beacon that this peer sends
    /// @param source the address that this peer listens on; its network is used
    /// @param port the UDP port of the beacons
    /// @throws IOException if multicast is not available
    public Beacons(Beacon own, InetAddress source, int port, Optional<MeshKey> key, Mesh mesh)
            throws IOException {
        this.own = own;
        this.source = source;
        this.key = key;
        this.mesh = mesh;
        group =
                new InetSocketAddress(
                        source instanceof Inet6Address ? GROUP_IPV6 : GROUP_IPV4, port);
        NetworkInterface network = NetworkInterface.getByInetAddress(source);
        if (network == null) {
            throw new IOException(
                    "no network interface has the address " + source.getHostAddress());
        }
        receiver = new MulticastSocket(null);
        try {
            receiver.setReuseAddress(true); // several peers of a host listen
            receiver.bind(new InetSocketAddress(port));
            receiver.joinGroup(group, network);
            sender = new DatagramSocket(new InetSocketAddress(source, 0));
            sender.setOption(StandardSocketOptions.IP_MULTICAST_IF, network);
            sender.setOption(StandardSocketOptions.IP_MULTICAST_TTL, 1);
        } catch (IOException e) {
            receiver.close();
            throw e;
        }
        Thread.ofPlatform().daemon().name("gossip-beacon").start(this::run);
    }

    public void use(MeshKey newKey) {
        key = Optional.of(newKey);
    }

    /// Closes the sockets, which ends the thread.
    @Override
    public void close() {
        receiver.close();
        sender.close();
    }

    private void run() {
        DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
        while (!receiver.isClosed()) {
            try {
                mesh.heard().accept(List.copyOf(heard.asMap().keySet()));
                sendWhenDue();
                packet.setLength(buffer.length);
                receiver.receive(packet);
                receive(packet);
            } catch (SocketTimeoutException _) {
                // The receive timeout has expired, so the next beacon is due.
            } catch (IOException e) {
                warnOnce(e);
            }
        }
    }

    private void sendWhenDue() throws IOException {
        long now = System.nanoTime();
        if (timer.dueIn(now) <= 0) {
            boolean isQuery = timer.isQuery();
            timer.beaconSent(now);
            send(isQuery);
        }
        long wait = TimeUnit.NANOSECONDS.toMillis(timer.dueIn(now));
        receiver.setSoTimeout((int) Math.max(1, wait));
    }

    private void receive(DatagramPacket packet) {
        InetAddress from = packet.getAddress();
        byte[] datagram = Arrays.copyOf(packet.getData(), packet.getLength());
        Optional<Beacon> read = Beacon.decode(datagram, from, key);
        if (read.isEmpty()
                || read.get().mesh() != own.mesh()
                || read.get().peer().equals(own.peer())) {
            return;
        }
        Beacon beacon = read.get();
        heard.put(new InetSocketAddress(from, beacon.port()), beacon.peer());
        if (beacon.isQuery()) {
            timer.queryReceived(System.nanoTime());
        } else if (mesh.isLiving().test(beacon.peer())) {
            timer.beaconSent(System.nanoTime());
        }
    }

    private void send(boolean isQuery) throws IOException {
        Beacon beacon = new Beacon(isQuery, own.port(), own.mesh(), own.peer());
        byte[] datagram = beacon.encode(source, key);
        sender.send(new DatagramPacket(datagram, datagram.length, group));
    }

    private void warnOnce(IOException e) {
        if (!receiver.isClosed() && !warned) {
            warned = true;
            LOG.log(Level.WARNING, "gossip: cannot send or receive beacons: {0}", e.toString());
        }
    }
}
