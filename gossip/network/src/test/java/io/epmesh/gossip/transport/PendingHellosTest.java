package io.epmesh.gossip.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PendingHellosTest {
    private static final InetAddress ONE = InetAddress.ofLiteral("192.0.2.1");
    private static final InetAddress OTHER = InetAddress.ofLiteral("192.0.2.2");

    private final AtomicLong now = new AtomicLong();
    private final PendingHellos pendingHellos = new PendingHellos(now::get);

    private Channel come(InetAddress source) {
        Channel channel = new EmbeddedChannel();
        pendingHellos.add(channel, source);
        return channel;
    }

    @Test
    void deadline_withoutAByte_closesSoon() {
        EmbeddedChannel silent = new EmbeddedChannel();
        pendingHellos.add(silent, ONE);

        silent.advanceTimeBy(PendingHellos.SILENT_MILLIS, TimeUnit.MILLISECONDS);
        silent.runScheduledPendingTasks();

        assertThat(silent.isOpen()).isFalse();
    }

    @Test
    void deadline_incompleteHello_closesEvenIfBytesArrive() {
        EmbeddedChannel slow = new EmbeddedChannel();
        slow.freezeTime();
        pendingHellos.add(slow, ONE);
        slow.advanceTimeBy(PendingHellos.DEADLINE_MILLIS - 100, TimeUnit.MILLISECONDS);
        pendingHellos.receivedOn(slow);
        slow.runScheduledPendingTasks();
        assertThat(slow.isOpen()).isTrue();
        slow.advanceTimeBy(200, TimeUnit.MILLISECONDS);
        slow.runScheduledPendingTasks();
        assertThat(slow.isOpen()).isFalse();
        assertThat(pendingHellos.size()).isZero();
    }

    @Test
    void misbehaved_tooOften_isBarredForAMoment() {
        for (int i = 0; i < PendingHellos.MAX_BAD - 1; i++) {
            pendingHellos.misbehaved(ONE);
        }
        assertThat(come(ONE).isOpen()).isTrue();
        pendingHellos.misbehaved(ONE);
        assertThat(come(ONE).isOpen()).isFalse();
        assertThat(come(OTHER).isOpen()).isTrue();
        now.addAndGet(PendingHellos.WINDOW_NANOS);
        assertThat(come(ONE).isOpen()).isTrue();
    }

    @Test
    void misbehaved_againAfterTheBar_isBarredForTwiceAsLong_upToABound() {
        long bar = PendingHellos.WINDOW_NANOS;
        for (int i = 0; i < 10; i++) {
            for (int visit = 0; visit < PendingHellos.MAX_BAD; visit++) {
                assertThat(come(ONE).isOpen()).isTrue();
                pendingHellos.misbehaved(ONE);
            }
            now.addAndGet(bar - 1);
            assertThat(come(ONE).isOpen()).isFalse();
            now.addAndGet(1);
            bar = Math.min(2 * bar, PendingHellos.MAX_BAR_NANOS);
        }
        now.addAndGet(bar);
        for (int visit = 0; visit < PendingHellos.MAX_BAD; visit++) {
            pendingHellos.misbehaved(ONE);
        }
        now.addAndGet(PendingHellos.WINDOW_NANOS);
        assertThat(come(ONE).isOpen()).as("a source that has paused").isTrue();
    }

    @Test
    void misbehaved_rarely_isNeverBarred() {
        for (int i = 0; i < 100; i++) {
            pendingHellos.misbehaved(ONE);
            now.addAndGet(PendingHellos.WINDOW_NANOS / (PendingHellos.MAX_BAD - 1) + 1);
            assertThat(come(ONE).isOpen()).isTrue();
        }
    }

    @Test
    void add_beyondTheLimitOfASource_closesItsOldest() {
        Channel first = come(ONE);
        Channel others = come(OTHER);
        for (int i = 1; i < PendingHellos.MAX_PER_SOURCE; i++) {
            come(ONE);
        }
        assertThat(first.isOpen()).isTrue();
        assertThat(come(ONE).isOpen()).isTrue();
        assertThat(first.isOpen()).isFalse();
        assertThat(others.isOpen()).isTrue();
        assertThat(pendingHellos.size()).isEqualTo(PendingHellos.MAX_PER_SOURCE + 1);
    }

    /// A flood of silent connections must not evict a connection that is in the middle of its
    /// handshake.
    @Test
    void add_beyondTheLimit_closesASilentOneFirst() {
        Channel speaking = come(OTHER);
        pendingHellos.receivedOn(speaking);
        List<Channel> silent = new ArrayList<>();
        for (int i = 0; i < 2 * PendingHellos.MAX; i++) {
            silent.add(come(InetAddress.ofLiteral("198.51.100." + i % 256)));
        }
        assertThat(speaking.isOpen()).isTrue();
        assertThat(silent.getFirst().isOpen()).isFalse();
        assertThat(silent.getLast().isOpen()).isTrue();
        assertThat(pendingHellos.size()).isEqualTo(PendingHellos.MAX);
    }

    @Test
    void add_beyondTheLimitWithNoneSilent_closesTheOldest() {
        List<Channel> speaking = new ArrayList<>();
        for (int i = 0; i <= PendingHellos.MAX; i++) {
            speaking.add(come(InetAddress.ofLiteral("198.51.100." + i)));
            pendingHellos.receivedOn(speaking.getLast());
        }
        assertThat(speaking.getFirst().isOpen()).isFalse();
        assertThat(speaking.get(1).isOpen()).isTrue();
    }
}
