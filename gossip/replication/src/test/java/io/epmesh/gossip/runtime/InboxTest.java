package io.epmesh.gossip.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.replica.Replica;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class InboxTest {
    private static final byte[] MEBIBYTE = new byte[1 << 20];
    private static final int FIT = (int) (Inbox.BYTES / MEBIBYTE.length);

    private final Inbox inbox = new Inbox(() -> 0);
    private final ThreadProgress progress = new ThreadProgress();
    private final Replica replica =
            new Replica(new PeerId(1, 1), 1, Mappings.EMPTY, new SplittableRandom(1), 0);

    /// A limit on the number of messages is not enough: that many parts of 32 KiB would take twice
    /// a peer's heap.
    @Test
    void messages_beyondTheBytesThatMayWait_areDropped() throws InterruptedException {
        for (int i = 0; i < FIT; i++) {
            inbox.arrived(MEBIBYTE);
        }
        assertThat(inbox.droppedCount()).isZero();
        inbox.arrived(MEBIBYTE);
        assertThat(inbox.droppedCount()).isEqualTo(1);
        assertThat(inbox.size()).isEqualTo(FIT);

        inbox.take(replica, 0, progress);
        assertThat(inbox.size()).isZero();
        for (int i = 0; i < FIT; i++) {
            inbox.arrived(MEBIBYTE);
        }
        assertThat(inbox.droppedCount()).isEqualTo(1);
    }

    /// Answers are sent only at the end of a step. If new events extended the step, an overloaded
    /// peer would send nothing for many seconds.
    @Test
    void events_thatArriveDuringAStep_waitForTheNext() throws InterruptedException {
        inbox.offer((_, _) -> inbox.wake());
        inbox.wake();

        inbox.take(replica, 0, progress);

        assertThat(inbox.size()).isEqualTo(1);
    }

    @Test
    void events_withoutAPause_areNotAStall() throws InterruptedException {
        Watchdog watchdog = new Watchdog();
        watchdog.watch(Thread.currentThread(), progress);
        for (int i = 0; i < 3 * Watchdog.STALL_SECONDS; i++) {
            inbox.offer((_, _) -> watchdog.check());
        }

        inbox.take(replica, 0, progress);

        assertThat(watchdog.stallCount()).isZero();
    }
}
