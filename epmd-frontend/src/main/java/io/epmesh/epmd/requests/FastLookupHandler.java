package io.epmesh.epmd.requests;

import io.epmesh.epmd.admission.Admission;
import io.epmesh.epmd.admission.PendingConnections;
import io.epmesh.epmd.admission.RequestCounters;
import io.epmesh.epmd.protocol.EpmdRequest;
import io.epmesh.epmd.protocol.EpmdRequest.PortPlease2;
import io.epmesh.epmd.protocol.FrameDecoder;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.ProtocolViolation;
import io.epmesh.epmd.protocol.RequestCodec;
import io.epmesh.epmd.protocol.ResponseCodec;
import io.epmesh.epmd.sockets.EarlyBytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.NotYetConnectedException;

/// Answers lookups, and closes unwanted connections, before they get a pipeline. The request of a
/// stock node has usually arrived when its connection is accepted, so it is read at once. If it is
/// one whole PORT_PLEASE2_REQ, the reply is written and the connection closed. Connections that are
/// not allowed, have ended, break the protocol or exceed a limit are closed without a reply. All
/// others go on to [ConnectionSetup], with the bytes that were read. All listeners share one
/// instance, on the event loop.
///
/// Registering, polling and closing a channel through Netty takes five more system calls, and its
/// pipeline costs as much again. A client could then open connections faster than they are closed,
/// and lookups would wait behind them in the kernel's queue. Without epoll there is no descriptor
/// to read, so only the source of a connection is checked here.
///
/// The direct reads rely on Netty's internals, and are worth it: with them a peer answers 0.88 to
/// 1.06 times as many lookups as epmd, and without them about 0.6 times (`bin/bench lookup`).
@Sharable
public final class FastLookupHandler extends ChannelInboundHandlerAdapter {
    /// Enough for a name and an Extra field of 1,020 bytes each, and the fixed fields.
    private static final int MAX_REPLY_BYTES = 4_096;

    private static final System.Logger LOG = System.getLogger(FastLookupHandler.class.getName());

    private final Admission admission;
    private final PendingConnections pending;
    private final RequestHandler requests;
    private final RequestCounters counters;
    private final FaultHandler faults;
    private final ByteBuffer in = ByteBuffer.allocateDirect(FrameDecoder.READ_BYTES);
    private final ByteBuf request = Unpooled.wrappedBuffer(in);
    private final ByteBuf reply =
            Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(MAX_REPLY_BYTES)).clear();

    public FastLookupHandler(
            Admission admission,
            PendingConnections pending,
            RequestHandler requests,
            RequestCounters counters) {
        this.admission = admission;
        this.pending = pending;
        this.requests = requests;
        this.counters = counters;
        this.faults = new FaultHandler(counters);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        Channel channel = (Channel) accepted;
        request.clear();
        counters.count(RequestCounters.Event.CONNECTION);
        if (isDone(channel)) {
            channel.unsafe().closeForcibly();
        } else {
            keepRequest(channel);
            ctx.fireChannelRead(channel);
        }
    }

    /// Tries to answer or reject a connection at once. Returns true if it only remains to be
    /// closed, and false if it needs a pipeline.
    private boolean isDone(Channel channel) {
        // A connection that was reset before the accept has no addresses.
        if (!(channel.remoteAddress() instanceof InetSocketAddress remote)
                || !(channel.localAddress() instanceof InetSocketAddress)
                || !admission.mayConnect(channel)) {
            return true;
        }
        try {
            if (channel instanceof EpollSocketChannel socket && (!read(socket) || serve(socket))) {
                return true;
            }
        } catch (ProtocolViolation violation) {
            faults.report(channel, violation);
            return true;
        } catch (IOException | NotYetConnectedException reset) {
            // After a reset, `shutdown` fails with ENOTCONN, which Netty reports as
            // NotYetConnectedException.
            LOG.log(Level.DEBUG, "connection ended before its reply, {0}", reset.toString());
            return true;
        } catch (RuntimeException bug) {
            LOG.log(Level.ERROR, "bug while answering a lookup", bug);
            return true;
        }
        if (pending.hasRoom(remote.getAddress(), admission.isLocal(channel))) {
            return false;
        }
        counters.count(RequestCounters.Event.TURNED_AWAY);
        return true;
    }

    /// Reads what has arrived of the first frame.
    ///
    /// @return false if the stream ended before the frame did
    private boolean read(EpollSocketChannel channel) throws IOException {
        int size = channel.fd().read(in, 0, in.capacity());
        if (size > 0 && !FrameDecoder.isWhole(request.writerIndex(size))) {
            size = channel.fd().read(in, size, in.capacity());
            request.writerIndex(request.writerIndex() + Math.max(size, 0));
        }
        return size >= 0;
    }

    /// Answers the request if it is a whole lookup whose reply is known at once, and refuses it if
    /// it is a forbidden command.
    ///
    /// @return whether the connection only needs to be closed
    /// @throws ProtocolViolation if the connection must be closed without a reply
    private boolean serve(EpollSocketChannel channel) throws IOException {
        if (!FrameDecoder.isWhole(request) || requests.isExtension(FrameDecoder.opcode(request))) {
            return false;
        }
        FrameDecoder.refuseSurplus(request);
        ByteBuf body = request.slice().skipBytes(FrameDecoder.LENGTH_BYTES);
        EpmdRequest decoded = RequestCodec.decode(body);
        if (decoded instanceof PortPlease2(NodeName name) && !requests.redirects(channel, name)) {
            answer(channel, name);
            return true;
        }
        if (requests.forbids(channel, decoded)) {
            counters.count(RequestCounters.Event.NOT_ALLOWED);
            return true;
        }
        return false;
    }

    private void answer(EpollSocketChannel channel, NodeName name) throws IOException {
        reply.clear();
        ResponseCodec.encode(requests.lookup(channel, name), reply);
        counters.count(RequestCounters.Event.REPLY);
        // With TCP_CORK, the reply and the FIN travel in one packet.
        channel.config().setTcpCork(true);
        write(channel.fd());
        ((Socket) channel.fd()).shutdown(false, true);
    }

    /// Writes the reply. One call is enough, because the send buffer of a new socket holds far more
    /// than a reply.
    private void write(FileDescriptor fd) throws IOException {
        int size = reply.readableBytes();
        int written = fd.write(reply.internalNioBuffer(0, size), 0, size);
        if (written < size) {
            throw new IOException("%d bytes written (expected: %d)".formatted(written, size));
        }
    }

    private void keepRequest(Channel channel) {
        if (request.isReadable()) {
            byte[] bytes = new byte[request.readableBytes()];
            request.readBytes(bytes);
            channel.pipeline().addLast(new EarlyBytes(Unpooled.wrappedBuffer(bytes)));
        }
    }
}
