package io.epmesh.addon.relay.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

@SuppressWarnings("deprecation") // Netty reads through this Handle
class ReadSizesTest {
    private static final int KIB = 1 << 10;
    private static final int BUDGET = 64 << 20;
    private static final int FLOOD = Integer.MAX_VALUE;

    private final HeldBytes held = new HeldBytes(BUDGET);
    private final RecvByteBufAllocator.ExtendedHandle socket =
            (RecvByteBufAllocator.ExtendedHandle) new ReadSizes(held).newHandle();

    @Test
    void reads_ofSmallMessages_staySmall() {
        for (int i = 0; i < 10; i++) {
            assertThat(turn(100)).singleElement().matches(size -> size <= 2 * KIB);
        }
    }

    @Test
    void reads_ofABusyCable_growAndShrinkAgain() {
        turn(FLOOD);
        assertThat(turn(FLOOD)).containsOnly(256 * KIB);

        for (int i = 0; i < 20; i++) {
            turn(100);
        }
        assertThat(turn(100)).singleElement().matches(size -> size <= 2 * KIB);
    }

    @Test
    void reads_ofABusyCable_shrinkAsTheBudgetFills() {
        turn(FLOOD);
        held.add(BUDGET / 4);
        assertThat(turn(FLOOD)).containsOnly(64 * KIB);
        held.add(BUDGET * 3 / 4);
        assertThat(turn(FLOOD)).containsOnly(KIB);
        held.add(-BUDGET);
        turn(FLOOD);
        assertThat(turn(FLOOD)).containsOnly(256 * KIB);
    }

    @Test
    void turn_ofABusyCable_endsAfterOneRead() {
        turn(FLOOD);
        assertThat(turn(FLOOD)).hasSize(1);
    }

    /// Reads as the event loop does when a socket is ready, and returns the sizes of the buffers.
    private List<Integer> turn(int waitingBytes) {
        List<Integer> sizes = new ArrayList<>();
        socket.reset(new EmbeddedChannel().config());
        int left = waitingBytes;
        do {
            ByteBuf buffer = socket.allocate(ByteBufAllocator.DEFAULT);
            int size = buffer.capacity();
            buffer.release();
            sizes.add(size);
            socket.attemptedBytesRead(size);
            socket.lastBytesRead(Math.min(size, left));
            socket.incMessagesRead(1);
            left -= socket.lastBytesRead();
        } while (socket.continueReading(() -> socket.lastBytesRead() == sizes.getLast()));
        socket.readComplete();
        return sizes;
    }
}
