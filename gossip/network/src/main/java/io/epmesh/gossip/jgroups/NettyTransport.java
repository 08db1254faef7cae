package io.epmesh.gossip.jgroups;

import io.epmesh.gossip.Network;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.discovery.JoinProblems;
import io.epmesh.gossip.discovery.NetworkSettings;
import io.epmesh.gossip.transport.Destination;
import io.epmesh.gossip.transport.DialFailure;
import io.epmesh.gossip.transport.GossipPort;
import io.epmesh.gossip.transport.Hello;
import io.epmesh.gossip.transport.MeshKey;
import io.epmesh.gossip.transport.PortCounters;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.PhysicalAddress;
import org.jgroups.Version;
import org.jgroups.protocols.NoBundler;
import org.jgroups.protocols.TP;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.Bits;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.jgroups.util.MaxOneThreadPerSender;
import org.jgroups.util.Util;

/// A JGroups transport that sends messages over a [GossipPort]. Sending never blocks, so each
/// message is sent immediately as one frame, without bundling. Each logical address contains the
/// peer's socket address, so no address cache is needed.
final class NettyTransport extends TP implements AutoCloseable {
    private static final int FLAGS_AT = Short.BYTES;
    private static final int TYPE_AT = FLAGS_AT + Byte.BYTES;

    /// JGroups' limit on the queued messages of one sender; more are dropped. Gossip messages
    /// bypass that queue, see [Dispatch].
    private static final int MAX_PER_SENDER = 512;

    /// The update interval of JGroups' time service. It is long because nothing in this stack reads
    /// that clock.
    private static final long CLOCK_MILLIS = 60_000;

    private final GossipPort port;
    private final InetSocketAddress listens;
    private final LongAdder refused = new LongAdder();
    private final Set<Short> foreignVersions = new HashSet<>(); // owned by the event loop

    /// Binds the port. It accepts connections once the channel is connected.
    ///
    /// @param listener receives hints about other peers
    /// @param problems receives the outcome of each attempt to connect
    NettyTransport(
            Hello hello,
            NetworkSettings.Place place,
            Optional<MeshKey> key,
            PortCounters counters,
            Network.Listener listener,
            JoinProblems problems,
            DefaultNetwork.Timing timing)
            throws IOException {
        port =
                new GossipPort(
                        hello,
                        new InetSocketAddress(place.address(), place.port()),
                        key,
                        counters,
                        new Incoming(hello.peer(), listener, problems),
                        timing.loops().get(),
                        timing.unacknowledged());
        listens = place.listens(port.address());
        setBindAddress(port.address().getAddress());
        setBindPort(port.address().getPort());
        setPortRange(0);
        setErgonomics(false); // or a large view would enlarge a thread pool that nothing uses
        setBundler(new Framer());
        setTimeServiceInterval(CLOCK_MILLIS);
        message_processing_policy = null; // or JGroups replaces ours
        msg_processing_policy = new Dispatch();
    }

    GossipPort port() {
        return port;
    }

    /// The address that others dial.
    InetSocketAddress listens() {
        return listens;
    }

    @Override
    public void close() {
        port.close();
    }

    /// Connections and frames that were refused because of their content.
    long refused() {
        return refused.sum();
    }

    @Override
    public boolean supportsMulticasting() {
        return false;
    }

    @Override
    protected PhysicalAddress getPhysicalAddress() {
        return new IpAddress(listens.getAddress(), listens.getPort());
    }

    /// Accepts any address that the sender has used for this peer, such as a mapped port or a
    /// second address of the host.
    @Override
    public boolean unicastDestMismatch(Address to) {
        return !(to instanceof PhysicalAddress) && super.unicastDestMismatch(to);
    }

    /// Disabled: JGroups' diagnostics answer anyone who asks.
    @Override
    protected void startDiagnostics() {}

    @Override
    protected void handleConnect() throws Exception {
        super.handleConnect();
        port.accept();
    }

    @Override
    public void sendUnicast(PhysicalAddress to, byte[] data, int offset, int length) {
        port.explore(socketAddress(to), Arrays.copyOfRange(data, offset, offset + length));
    }

    /// Converts a physical address.
    static InetSocketAddress socketAddress(Address physical) {
        IpAddress ip = (IpAddress) physical;
        return new InetSocketAddress(ip.getIpAddress(), ip.getPort());
    }

    /// Accepts JGroups versions that are at most one minor release away. By default JGroups accepts
    /// only its own minor release, which would prevent rolling upgrades.
    @Override
    protected boolean versionMatch(short version, Address sender) {
        boolean neighbour =
                Version.getMajor(version) == Version.getMajor()
                        && Math.abs(Version.getMinor(version) - Version.getMinor()) <= 1;
        if (!neighbour) {
            refused.increment();
            if (foreignVersions.add(version)) {
                log.warn(
                        "gossip: a peer uses JGroups %s (expected: a minor release next to %s)",
                        Version.print(version), Version.printVersion());
            }
        }
        return neighbour;
    }

    /// Whether a frame is a single `BytesMessage`, which is all that peers send. Other types are
    /// refused, since some can contain nested messages.
    static boolean isExpected(byte[] frame) {
        if (frame.length < TYPE_AT + Short.BYTES || (frame[FLAGS_AT] & LIST) != 0) {
            return false;
        }
        return Bits.readShort(frame, TYPE_AT) == Message.BYTES_MSG;
    }

    /// Sends to a peer by its id, since peers behind NAT may share an address. On the wire the
    /// destination is that address, which every version accepts.
    private final class Framer extends NoBundler {
        @Override
        public void send(Message message) throws Exception {
            Optional<Destination> peer = PeerAddress.read(message.getDest());
            if (peer.isEmpty()) {
                super.send(message);
                return;
            }
            message.setDest(new IpAddress(peer.get().listens()));
            var out = new ByteArrayDataOutputStream(TYPE_AT + Short.BYTES + message.size());
            Util.writeMessage(message, out, false);
            byte[] frame = Arrays.copyOf(out.buffer(), out.position());
            if (peer.get().listens().equals(listens)) {
                // The destination has this peer's own address: it used the address earlier, or is
                // behind another NAT. Dialling would reach this peer itself.
                port.sendIfConnected(peer.get(), frame);
            } else {
                port.send(peer.get(), frame);
            }
        }
    }

    /// Messages go up on the event loop, without a thread or queue, since the receiver only
    /// enqueues them.
    private final class Dispatch extends MaxOneThreadPerSender {
        Dispatch() {
            max_buffer_size = MAX_PER_SENDER;
        }

        @Override
        public boolean process(Message message, boolean oob) {
            PeerAddress.read(message.getSrc())
                    .ifPresent(sender -> port.heardFrom(sender.listens()));
            tp.passMessageUp(message, true, message.getDest() == null, true);
            return true;
        }
    }

    /// Handles the port's events on its event loop, where only parsing is done.
    private final class Incoming implements GossipPort.Listener {
        private final PeerId self;
        private final Network.Listener listener;
        private final JoinProblems problems;

        Incoming(PeerId self, Network.Listener listener, JoinProblems problems) {
            this.self = self;
            this.listener = listener;
            this.problems = problems;
        }

        @Override
        public void received(byte[] frame) {
            if (isExpected(frame)) {
                receive(null, frame, 0, frame.length);
            } else {
                refused.increment();
            }
        }

        @Override
        public void connecting(PeerId peer) {
            listener.connecting(peer);
        }

        @Override
        public void unreachable(PeerId peer) {
            listener.unreachable(peer);
        }

        @Override
        public void disconnected(PeerId peer) {
            if (!peer.equals(self)) { // a load balancer may lead back to this peer
                listener.disconnected(peer);
            }
        }

        @Override
        public void connectionRefused(Destination peer) {
            listener.connectionRefused(peer.peer(), peer.incarnation());
        }

        @Override
        public void answered(InetSocketAddress address) {
            problems.answered(address);
        }

        @Override
        public void failed(InetSocketAddress address, DialFailure failure) {
            problems.failed(address, failure);
        }

        @Override
        public void largePacketsLost(InetAddress host) {
            problems.largePacketsLost(host);
        }

        @Override
        public void largePacketsArrived(InetAddress host) {
            problems.largePacketsArrived(host);
        }

        @Override
        public void rejected() {
            refused.increment();
        }

        @Override
        public void otherKey(InetAddress host) {
            problems.otherKey(host);
        }

        @Override
        public void keyAccepted(InetAddress host) {
            problems.keyAccepted(host);
        }
    }
}
