package io.epmesh.epmd.requests;

import io.epmesh.epmd.protocol.FrameDecoder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelConfig;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

/// A receive buffer allocator that reads [FrameDecoder#READ_BYTES] at a time, until an [Extension]
/// configures another allocator for its connection. Netty caches the allocator's handle at a
/// channel's first read and would ignore that change, so this handle delegates to whichever
/// allocator is configured. Each handle is owned by its channel's event loop.
@SuppressWarnings("deprecation") // an allocator must return the deprecated type Handle
public final class RequestReads extends FixedRecvByteBufAllocator {
    public RequestReads() {
        super(FrameDecoder.READ_BYTES);
    }

    @Override
    public Handle newHandle() {
        return new Replaceable(this, (ExtendedHandle) super.newHandle());
    }

    private static final class Replaceable implements ExtendedHandle {
        private RecvByteBufAllocator origin;
        private ExtendedHandle handle;

        Replaceable(RecvByteBufAllocator origin, ExtendedHandle handle) {
            this.origin = origin;
            this.handle = handle;
        }

        @Override
        public void reset(ChannelConfig config) {
            RecvByteBufAllocator configured = config.getRecvByteBufAllocator();
            if (!configured.equals(origin)) {
                origin = configured;
                handle = (ExtendedHandle) configured.newHandle();
            }
            handle.reset(config);
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            return handle.allocate(allocator);
        }

        @Override
        public int guess() {
            return handle.guess();
        }

        @Override
        public void incMessagesRead(int messages) {
            handle.incMessagesRead(messages);
        }

        @Override
        public void lastBytesRead(int bytes) {
            handle.lastBytesRead(bytes);
        }

        @Override
        public int lastBytesRead() {
            return handle.lastBytesRead();
        }

        @Override
        public void attemptedBytesRead(int bytes) {
            handle.attemptedBytesRead(bytes);
        }

        @Override
        public int attemptedBytesRead() {
            return handle.attemptedBytesRead();
        }

        @Override
        public boolean continueReading() {
            return handle.continueReading();
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier mayHaveMore) {
            return handle.continueReading(mayHaveMore);
        }

        @Override
        public void readComplete() {
            handle.readComplete();
        }
    }
}
