package io.epmesh.gossip.jgroups;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.transport.GossipPort;
import io.epmesh.gossip.transport.Hello;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jgroups.Message;
import org.jgroups.PhysicalAddress;
import org.jgroups.protocols.NoBundler;
import org.jgroups.protocols.TP;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.Bits;
import org.jgroups.util.MaxOneThreadPerSender;

/// Sends JGroups' messages over a [GossipPort]. Sending never blocks, so each message is a frame at
/// once, without a bundler. Callers name the address, so no cache is needed.
///
/// It is the channel's only protocol. There is no view, so no joins are announced, and only gossip
/// is sent.
final class NettyTransport extends TP {
    private static final int FLAGS_AT = Short.BYTES;
    private static final int TYPE_AT = FLAGS_AT + Byte.BYTES;

    /// Messages of one sender that may wait for their thread; more are dropped. Ours never wait.
    private static final int MAX_PER_SENDER = 512;

    /// Interval of a clock that nothing here reads.
    private static final long CLOCK_MILLIS = 60_000;

    private final GossipPort port;
    private final InetSocketAddress listens;
    private final Listener listener;
    private final LongAdder refused = new LongAdder();

    /// Receives the port's events on its event loop. Must not block.
    interface Listener {
        /// A connection that a peer opened has ended without a goodbye.
        void closed(PeerId peer);

        /// A connection to an address ended, or could not be opened.
        void unreachable(InetSocketAddress place);

        /// Nothing listens at an address any more.
        void gone(InetSocketAddress place);
    }

    /// @param port bound, not accepting yet; its creator closes it
    /// @param listens the address that others dial
    NettyTransport(GossipPort port, InetSocketAddress listens, Listener listener) {
        this.port = port;
        this.listens = listens;
        this.listener = listener;
        setBindAddress(port.address().getAddress());
        setBindPort(port.address().getPort());
        setPortRange(0);
        setBundler(new NoBundler());
        setTimeServiceInterval(CLOCK_MILLIS);
        message_processing_policy = null; // or JGroups replaces ours
        msg_processing_policy = new Dispatch();
    }

    /// The peer at an address has sent something. Called on the event loop.
    void lives(InetSocketAddress place) {
        port.lives(place);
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
    public boolean unicastDestMismatch(org.jgroups.Address to) {
        return !(to instanceof PhysicalAddress) && super.unicastDestMismatch(to);
    }

    /// Disabled: JGroups' diagnostics answer anyone who asks.
    @Override
    protected void startDiagnostics() {}

    @Override
    protected void handleConnect() throws Exception {
        super.handleConnect();
        port.accept(new Incoming());
    }

    @Override
    public void sendUnicast(PhysicalAddress to, byte[] data, int offset, int length) {
        if (to instanceof IpAddress ip) {
            port.send(
                    List.of(new InetSocketAddress(ip.getIpAddress(), ip.getPort())),
                    data,
                    offset,
                    length);
        }
    }

    /// Whether a frame is a single message of a type that peers send. The others are not needed,
    /// and some of them nest. Gossip is a `BytesMessage`; the other two come from the JGroups
    /// protocols of version 1 peers.
    static boolean isExpected(byte[] frame) {
        if (frame.length < TYPE_AT + Short.BYTES || (frame[FLAGS_AT] & LIST) != 0) {
            return false;
        }
        short type = Bits.readShort(frame, TYPE_AT);
        return type == Message.BYTES_MSG || type == Message.EMPTY_MSG || type == Message.OBJ_MSG;
    }

    /// Messages go up on the event loop, without a thread or queue, since the receiver only
    /// enqueues them.
    private static final class Dispatch extends MaxOneThreadPerSender {
        Dispatch() {
            max_buffer_size = MAX_PER_SENDER;
        }

        @Override
        public boolean process(Message message, boolean oob) {
            tp.passMessageUp(message, true, message.getDest() == null, true);
            return true;
        }
    }

    /// Handles the port's events on its event loop, where only parsing is done.
    private final class Incoming implements GossipPort.Listener {
        @Override
        public void received(byte[] frame) {
            if (isExpected(frame)) {
                receive(null, frame, 0, frame.length);
            } else {
                refused.increment();
            }
        }

        @Override
        public void closed(Hello peer) {
            listener.closed(peer.peer());
        }

        @Override
        public void unreachable(InetSocketAddress address) {
            listener.unreachable(address);
        }

        @Override
        public void gone(InetSocketAddress address) {
            listener.gone(address);
        }

        @Override
        public void refused() {
            refused.increment();
        }
    }
}
