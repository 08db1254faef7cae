package io.epmesh.addon.relay.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.BiConsumer;

/// Reads the name of a connecting node from its [first message][SendName]. Owned by the event loop.
/// It passes on all bytes that it read, and leaves the pipeline.
final class SourceReader extends BeforeCable {
    private final BiConsumer<Optional<String>, ByteBuf> done;
    private ByteBuf read = Unpooled.EMPTY_BUFFER;

    /// Creates a reader for one connection.
    ///
    /// @param done receives the node's name, if the message has one, and the bytes read, which the
    ///   callback must release
    SourceReader(BiConsumer<Optional<String>, ByteBuf> done) {
        this.done = done;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        read = context.alloc().buffer(256, 1 << 20);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        read.release();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        read.writeBytes(bytes);
        bytes.release();
        if (!SendName.isIncomplete(read)) {
            ByteBuf all = read.retain();
            Optional<String> name = name(all).filter(TrunkCodec::isName);
            context.pipeline().remove(this);
            done.accept(name, all);
        }
    }

    private static Optional<String> name(ByteBuf message) {
        return SendName.name(message)
                .flatMap(SourceReader::text)
                .map(name -> SendName.asksForName(message) ? "?@" + name : name);
    }

    private static Optional<String> text(ByteBuf bytes) {
        String name = bytes.toString(StandardCharsets.UTF_8);
        boolean plain = name.chars().noneMatch(c -> Character.isISOControl(c) || c == '\ufffd');
        return plain ? Optional.of(name) : Optional.empty();
    }
}
