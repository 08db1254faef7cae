package io.epmesh.epmd;

import io.epmesh.epmd.EpmdRequest.PortPlease2;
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
import java.util.Optional;

/// Refuses clients that may not ask, and answers lookups before their connections get a pipeline.
/// The request of a stock node has usually arrived when its connection is accepted, so it is read
/// at once. If it is one whole PORT_PLEASE2_REQ, the reply is written and the connection closed.
/// Any other goes on to [ConnectionSetup], with the bytes that were read. All listeners share one,
/// on the event loop.
///
/// Registering, polling and closing a channel in Netty's way takes five more system calls, and its
/// pipeline costs as much again. Without epoll there is no descriptor to read, and every connection
/// goes on.
@Sharable
final class FastLookupHandler extends ChannelInboundHandlerAdapter {
    /// A name and an Extra field of 1,020 bytes each, and the fixed fields.
    private static final int MAX_REPLY_BYTES = 4_096;

    private static final System.Logger LOG = System.getLogger(FastLookupHandler.class.getName());
    private static final int LENGTH_BYTES = 2;

    private final Admission admission;
    private final RequestHandler requests;
    private final RequestCounters counters;
    private final ByteBuffer in = ByteBuffer.allocateDirect(FrameDecoder.READ_BYTES);
    private final ByteBuf request = Unpooled.wrappedBuffer(in);
    private final ByteBuf reply =
            Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(MAX_REPLY_BYTES)).clear();

    FastLookupHandler(Admission admission, RequestHandler requests, RequestCounters counters) {
        this.admission = admission;
        this.requests = requests;
        this.counters = counters;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        // No addresses: it was reset before it was accepted.
        if (accepted instanceof Channel channel
                && channel.remoteAddress() instanceof InetSocketAddress
                && channel.localAddress() instanceof InetSocketAddress
                && (isTurnedAway(channel)
                        || (channel instanceof EpollSocketChannel socket && isDone(socket)))) {
            channel.unsafe().closeForcibly();
        } else {
            ctx.fireChannelRead(accepted);
        }
    }

    private boolean isTurnedAway(Channel channel) {
        if (admission.mayAsk(channel)) {
            return false;
        }
        counters.count(RequestCounters.Event.CONNECTION);
        return true;
    }

    /// Whether the connection only needs to be closed.
    private boolean isDone(EpollSocketChannel channel) {
        try {
            int size = channel.fd().read(in, 0, in.capacity());
            if (size <= 0) {
                return false;
            }
            request.setIndex(0, size);
            Optional<NodeName> name = lookedUp();
            if (name.isPresent() && !requests.detours(channel)) {
                answer(channel, name.get());
                return true;
            }
            keep(channel);
            return false;
        } catch (IOException reset) {
            LOG.log(Level.DEBUG, "connection ended before its request, {0}", reset.getMessage());
            return true;
        } catch (RuntimeException bug) {
            LOG.log(Level.ERROR, "bug while answering a lookup", bug);
            return true;
        }
    }

    /// The name, if the bytes are one whole lookup and nothing else.
    private Optional<NodeName> lookedUp() {
        int size = request.readableBytes();
        if (size > LENGTH_BYTES
                && request.getUnsignedShort(0) == size - LENGTH_BYTES
                && request.getUnsignedByte(LENGTH_BYTES) == RequestCodec.PORT_PLEASE2) {
            try {
                ByteBuf body = request.slice(LENGTH_BYTES, size - LENGTH_BYTES);
                if (RequestCodec.decode(body) instanceof PortPlease2(NodeName name)) {
                    return Optional.of(name);
                }
            } catch (ProtocolViolation _) {
                // Handled like any other request, so that it is counted and closed in one place.
                return Optional.empty();
            }
        }
        return Optional.empty();
    }

    private void answer(EpollSocketChannel channel, NodeName name) throws IOException {
        reply.clear();
        ResponseCodec.encode(requests.lookup(channel, name), reply);
        counters.count(RequestCounters.Event.CONNECTION);
        counters.count(RequestCounters.Event.REPLY);
        // Corked, the reply and the end of the connection travel in one packet.
        channel.config().setTcpCork(true);
        write(channel.fd());
        ((Socket) channel.fd()).shutdown(false, true);
    }

    /// The buffer of a new socket holds far more than a reply.
    private void write(FileDescriptor fd) throws IOException {
        int size = reply.readableBytes();
        int written = fd.write(reply.internalNioBuffer(0, size), 0, size);
        if (written < size) {
            throw new IOException("%d bytes written (expected: %d)".formatted(written, size));
        }
    }

    private void keep(Channel channel) {
        byte[] bytes = new byte[request.readableBytes()];
        request.readBytes(bytes);
        channel.pipeline().addLast(new EarlyBytes(Unpooled.wrappedBuffer(bytes)));
    }
}
