package io.epmesh.gossip.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Lets the kernel end a connection whose packets are not acknowledged, and notices when large ones
/// are lost. It is the first handler of its pipeline, so it sees TLS handshakes too. Owned by the
/// event loop.
///
/// Linux applies `TCP_USER_TIMEOUT` to a closed window as well, although the other host answers. So
/// the timeout is off while the window is closed. Linux has no event for that, so this class polls,
/// but only after a large write: a peer at rest never wakes up for it.
final class TcpWatch extends ChannelDuplexHandler {
    private static final int NO_TIMEOUT = 0;
    private static final long POLL_MILLIS = 1_000;

    /// The size from which a write counts as large. Smaller writes cannot fill the receive window,
    /// and fit into one packet on any usual path.
    private static final int LARGE_BYTES = 1_000;

    /// Large packets count as lost after this many retransmissions. A single retransmission is
    /// common on a working path.
    private static final int LOST_RETRANSMITS = 2;

    private final EpollSocketChannel socket;
    private final InetAddress host;
    private final GossipPort.Listener listener;
    private final int timeoutMillis;

    private long writtenSinceRead;
    private long unflushed;

    /// The most bytes of one flush that may still be unacknowledged.
    private long largestFlush;

    private boolean isPolling;
    private boolean hasReportedLoss;

    /// @param unacknowledged see [GossipPort#UNACKNOWLEDGED]
    TcpWatch(EpollSocketChannel socket, Duration unacknowledged, GossipPort.Listener listener) {
        this.socket = socket;
        this.host = socket.remoteAddress().getAddress();
        this.listener = listener;
        this.timeoutMillis =
                (int) (unacknowledged.toMillis() + 4 * (socket.tcpInfo().rtt() / 1_000));
        socket.config().setTcpUserTimeout(timeoutMillis);
    }

    static TcpState state(EpollTcpInfo tcp) {
        return new TcpState(tcp.retransmits(), tcp.probes(), tcp.backoff());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        writtenSinceRead = 0;
        context.fireChannelRead(message);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        unflushed += ((ByteBuf) message).readableBytes();
        var _ = context.write(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        writtenSinceRead += unflushed;
        largestFlush = Math.max(largestFlush, unflushed);
        unflushed = 0;
        if (writtenSinceRead >= LARGE_BYTES && !isPolling) {
            pollLater();
        }
        context.flush();
    }

    private void pollLater() {
        isPolling = true;
        var _ = socket.eventLoop().schedule(this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void poll() {
        isPolling = false;
        if (!socket.isActive()) {
            return;
        }
        EpollTcpInfo tcp = socket.tcpInfo();
        socket.config().setTcpUserTimeout(state(tcp).isWindowClosed() ? NO_TIMEOUT : timeoutMillis);
        if (tcp.retransmits() >= LOST_RETRANSMITS
                && largestFlush >= LARGE_BYTES
                && !hasReportedLoss) {
            hasReportedLoss = true;
            listener.largePacketsLost(host);
        }
        if (isSending(tcp)) {
            pollLater();
            return;
        }
        if (largestFlush >= tcp.sndMss()) {
            listener.largePacketsArrived(host);
        }
        largestFlush = 0;
    }

    /// Whether data may still be waiting in the kernel. A recent acknowledgement counts too: a
    /// window that has just closed shows in no counter until the first window probe, one
    /// retransmission timeout after the last acknowledgement.
    private static boolean isSending(EpollTcpInfo tcp) {
        return tcp.unacked() > 0 || tcp.backoff() > 0 || tcp.lastAckRecv() <= 2 * tcp.rto() / 1_000;
    }
}
