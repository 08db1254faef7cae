package io.epmesh.epmd.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.epmd.Settings;
import io.epmesh.epmd.nodes.ManualClock;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PendingConnectionsTest {
    private final ManualClock clock = new ManualClock(1);
    private final RequestCounters counters = new RequestCounters();
    private final PendingConnections pending =
            new PendingConnections(Settings.unidentified(6, 2), counters, clock);
    private final EmbeddedChannel channel = new EmbeddedChannel();

    private Optional<PendingConnections.Pending> remoteClient(String address)
            throws UnknownHostException {
        return pending.enter(new EmbeddedChannel(), InetAddress.getByName(address), false);
    }

    private Optional<PendingConnections.Pending> local() {
        return pending.enter(channel, InetAddress.getLoopbackAddress(), true);
    }

    @Test
    void enter_sourceOverItsQuota_isRejected() throws UnknownHostException {
        PendingConnections.Pending first = remoteClient("192.0.2.1").orElseThrow();
        assertThat(remoteClient("192.0.2.1")).isPresent();
        assertThat(remoteClient("192.0.2.1")).isEmpty();
        assertThat(counters.statistics().turnedAway()).isEqualTo(1);
        pending.leave(first);
        assertThat(remoteClient("192.0.2.1")).isPresent();
    }

    @Test
    void enter_addressesOfOneIpv6Network_areOneSource() throws UnknownHostException {
        assertThat(remoteClient("2001:db8::1")).isPresent();
        assertThat(remoteClient("2001:db8::2")).isPresent();
        assertThat(remoteClient("2001:db8::3")).isEmpty();
        assertThat(remoteClient("2001:db8:0:1::3")).isPresent();
    }

    @Test
    void enter_remoteClients_getAtMostHalfOfTheLimit() throws UnknownHostException {
        for (int i = 1; i <= 3; i++) {
            assertThat(remoteClient("192.0.2." + i)).isPresent();
        }
        assertThat(remoteClient("192.0.2.4")).isEmpty();
        for (int i = 0; i < 3; i++) {
            assertThat(local()).isPresent();
        }
        assertThat(local()).isEmpty();
    }

    @Test
    void leave_twice_countsOnce() throws UnknownHostException {
        PendingConnections.Pending entry = remoteClient("192.0.2.1").orElseThrow();
        pending.leave(entry);
        pending.leave(entry);
        assertThat(pending.size()).isZero();
        assertThat(remoteClient("192.0.2.1")).isPresent();
        assertThat(remoteClient("192.0.2.1")).isPresent();
        assertThat(remoteClient("192.0.2.1")).isEmpty();
    }

    @Test
    void whenEmpty_isRunAtOnceOrWhenTheLastOneLeaves() {
        List<String> told = new ArrayList<>();
        pending.whenEmpty(() -> told.add("empty"));
        assertThat(told).containsExactly("empty");
        PendingConnections.Pending first = local().orElseThrow();
        PendingConnections.Pending last = local().orElseThrow();
        pending.leave(first);
        assertThat(told).hasSize(1);
        pending.leave(last);
        assertThat(told).hasSize(2);
    }

    @Test
    void sweep_silentForLongerThanTimeout_isClosed() {
        local();
        clock.advance(Duration.ofSeconds(60));
        pending.sweep();
        assertThat(channel.isOpen()).isTrue();
        clock.advance(Duration.ofMillis(1));
        pending.sweep();
        assertThat(channel.isOpen()).isFalse();
        assertThat(counters.statistics().timeouts()).isEqualTo(1);
    }

    @Test
    void sweep_slowSender_isClosedAtTheDeadline() {
        PendingConnections.Pending entry = local().orElseThrow();
        for (int i = 0; i < 8; i++) {
            pending.sweep();
            assertThat(channel.isOpen()).isTrue();
            clock.advance(Duration.ofSeconds(30));
            pending.touch(entry);
        }
        clock.advance(Duration.ofMillis(1));
        pending.sweep();
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void shed_few_closesTheOldest() {
        EmbeddedChannel younger = new EmbeddedChannel();
        local();
        pending.enter(younger, InetAddress.getLoopbackAddress(), true);
        pending.shed(1);
        assertThat(channel.isOpen()).isFalse();
        assertThat(younger.isOpen()).isTrue();
    }
}
