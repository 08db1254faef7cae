package io.epmesh.gossip.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.List;

/// Reads the hello of a connection, then leaves the pipeline to the frames after it. Owned by the
/// event loop.
final class HelloDecoder extends ByteToMessageDecoder {
    /// The other peer is of this mesh, but shares no version with this peer.
    static final class ForeignVersionException extends CorruptedFrameException {
        private static final long serialVersionUID = 1L;

        private ForeignVersionException(Hello.Versions theirs) {
            super(
                    "speaks versions %s (expected: one of %s)"
                            .formatted(theirs, Hello.Versions.OURS));
        }
    }

    private final long mesh;

    /// @param mesh digest of the only mesh that is accepted
    HelloDecoder(long mesh) {
        this.mesh = mesh;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        try {
            if (in.readableBytes() < Hello.LENGTH) {
                Hello.checkStart(in);
                return;
            }
            Hello hello = Hello.decode(in);
            if (hello.mesh() != mesh) {
                throw new CorruptedFrameException(
                        "mesh: %016x (expected: %016x)".formatted(hello.mesh(), mesh));
            }
            if (!Hello.Versions.OURS.hasOneOf(hello.versions())) {
                throw new ForeignVersionException(hello.versions());
            }
            out.add(hello);
            context.pipeline().remove(this);
        } catch (CorruptedFrameException e) {
            in.skipBytes(in.readableBytes()); // or Netty decodes them again on close
            throw e;
        }
    }
}
