package io.epmesh.addon.relay.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Reads one answer from another relay, then closes the connection. Owned by the event loop.
final class AnswerReader<T> extends ByteToMessageDecoder {
    private final Function<ByteBuf, Optional<T>> decoder;
    private final CompletableFuture<Optional<T>> answer;

    /// Creates a reader for one answer.
    ///
    /// @param decoder decodes the bytes received so far; returns empty while the answer is
    ///   incomplete
    /// @param answer completed with the answer, or with empty if the connection closes first
    AnswerReader(Function<ByteBuf, Optional<T>> decoder, CompletableFuture<Optional<T>> answer) {
        this.decoder = decoder;
        this.answer = answer;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        Optional<T> read = decoder.apply(in);
        if (read.isPresent()) {
            answer.complete(read);
            var _ = context.close();
        }
    }

    /// Reports that no answer came if the connection closes early, for example after a timeout.
    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        answer.complete(Optional.empty());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        var _ = context.close();
    }
}
