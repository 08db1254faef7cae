package io.epmesh.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

/// Sizes reads as Netty does, but keeps them small while [HeldBytes] is full. Owned by the event
/// loop. A channel keeps the allocator of its first read, so this does not apply to a [Handover].
@SuppressWarnings("deprecation") // Handle is the only way to write an allocator
final class SmallReads extends AdaptiveRecvByteBufAllocator {
    private static final int SMALL_BYTES = 1_024;

    /// Netty's default for sockets, which it does not apply to other allocators.
    private static final int READS_PER_TURN = 16;

    private final HeldBytes held;

    SmallReads(HeldBytes held) {
        this.held = held;
        var _ = maxMessagesPerRead(READS_PER_TURN);
    }

    @Override
    public Handle newHandle() {
        return new Limited((ExtendedHandle) super.newHandle());
    }

    private final class Limited extends DelegatingHandle implements ExtendedHandle {
        Limited(ExtendedHandle adaptive) {
            super(adaptive);
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            return held.isFull() ? allocator.ioBuffer(SMALL_BYTES) : super.allocate(allocator);
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier mayHaveMore) {
            return ((ExtendedHandle) delegate()).continueReading(mayHaveMore);
        }
    }
}
