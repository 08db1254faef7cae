package io.epmesh.epmd.requests;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;

/// Takes over connections whose first request has an opcode that is not EPMD's.
public interface Extension {
    /// Takes over a connection. Called on the event loop. The frontend's handlers and timeouts are
    /// gone from the pipeline. Handlers that the extension adds before it returns also get the
    /// bytes after the first frame. The connection no longer counts as unidentified. Half-closure
    /// is allowed (`ChannelOption.ALLOW_HALF_CLOSURE`) and auto-read is on.
    ///
    /// @param channel the connection, which the extension must close
    /// @param firstBody the body of the first frame, starting with the opcode; released when this
    ///   returns, so retain or copy what is needed later
    /// @param registrar registers nodes
    void accepted(Channel channel, ByteBuf firstBody, Registrar registrar);
}
