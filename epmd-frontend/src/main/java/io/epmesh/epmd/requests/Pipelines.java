package io.epmesh.epmd.requests;

import io.epmesh.epmd.admission.PendingConnectionHandler;
import io.epmesh.epmd.protocol.FrameDecoder;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPipeline;

/// Removes handlers from the pipeline of a connection whose first request has been read.
///
/// ```text
/// at first       PendingConnectionHandler  FrameDecoder  RequestHandler  FaultHandler
/// last reply     PendingConnectionHandler                FinalReply      FaultHandler
/// name taken     PendingConnectionHandler                AliveHandler    FaultHandler
/// registered                                             AliveHandler    FaultHandler
/// handed over                                            what the extension adds
/// ```
final class Pipelines {
    private Pipelines() {}

    /// Removes the frame decoder, which passes any bytes after the first frame to the next handler.
    static void removeFrameDecoder(ChannelPipeline pipeline) {
        remove(pipeline, FrameDecoder.class);
    }

    static void removePendingHandler(ChannelPipeline pipeline) {
        remove(pipeline, PendingConnectionHandler.class);
    }

    /// Removes a handler if it is still there. A channel that has closed has no handlers left.
    private static void remove(ChannelPipeline pipeline, Class<? extends ChannelHandler> type) {
        if (pipeline.context(type) != null) {
            pipeline.remove(type);
        }
    }
}
