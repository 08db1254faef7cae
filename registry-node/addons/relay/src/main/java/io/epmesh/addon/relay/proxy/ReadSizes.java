package io.epmesh.addon.relay.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

/// Chooses the size of each read. It grows while a socket fills its buffers, and shrinks when it
/// does not, so only busy cables get large ones. The largest size falls as [HeldBytes] fills up.
///
/// Owned by the event loop.
@SuppressWarnings("deprecation") // a custom allocator must implement the deprecated Handle
final class ReadSizes extends AdaptiveRecvByteBufAllocator {
    private static final int SMALL_BYTES = 1 << 10;
    private static final int MEDIUM_BYTES = 64 << 10;
    private static final int LARGE_BYTES = 256 << 10;

    /// The maximum number of reads per socket in one event loop iteration. This is Netty's default,
    /// which Netty does not apply to a custom allocator.
    private static final int READS_PER_TURN = 16;

    private final HeldBytes held;

    ReadSizes(HeldBytes held) {
        super(DEFAULT_MINIMUM, DEFAULT_INITIAL, LARGE_BYTES);
        this.held = held;
        var _ = maxMessagesPerRead(READS_PER_TURN);
    }

    @Override
    public Handle newHandle() {
        return new Limited((ExtendedHandle) super.newHandle());
    }

    private int largestRead() {
        if (held.isFull()) {
            return SMALL_BYTES;
        }
        return held.hasRoomForLargeReads() ? LARGE_BYTES : MEDIUM_BYTES;
    }

    private final class Limited extends DelegatingHandle implements ExtendedHandle {
        Limited(ExtendedHandle adaptive) {
            super(adaptive);
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            return allocator.ioBuffer(Math.min(guess(), largestRead()));
        }

        @Override
        public boolean continueReading() {
            return !isBusy() && super.continueReading();
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier mayHaveMore) {
            return !isBusy() && ((ExtendedHandle) delegate()).continueReading(mayHaveMore);
        }

        /// Whether the last read was large. Such a socket gets no further read in this event loop
        /// iteration, so that it does not delay the other sockets.
        private boolean isBusy() {
            return lastBytesRead() >= MEDIUM_BYTES;
        }
    }
}
