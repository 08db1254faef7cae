package io.epmesh.epmd;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.epmd.admission.AcceptFaultHandler;
import io.epmesh.epmd.admission.EpmdLimits;
import io.epmesh.epmd.admission.PendingConnections;
import io.epmesh.epmd.admission.RequestCounters;
import io.epmesh.epmd.nodes.NodeRecord;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.registry.NodeHost;
import io.epmesh.epmd.requests.Directory;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests faults that may cost a connection or a short pause, but never the server.
@Timeout(120)
class FaultsTest {
    private static final String ALIVE_X = "000e 78 9999 4d 00 0006 0005 0001 78 0000";

    /// A directory with a bug in each method.
    private static final class BrokenDirectory implements Directory, NodeHost {
        @Override
        public boolean put(NodeRecord node) {
            throw new IllegalStateException("a bug, meant by the test");
        }

        @Override
        public void remove(NodeRecord node) {
            throw new IllegalStateException("a bug, meant by the test");
        }

        @Override
        public Optional<PortInfo> lookup(NodeName name, InetAddress remote, InetAddress local) {
            throw new IllegalStateException("a bug, meant by the test");
        }

        @Override
        public void stopRequested() {
            throw new IllegalStateException("a bug, meant by the test");
        }
    }

    @Test
    void directory_throws_closesOnlyThatConnection() throws Exception {
        try (EpmdServer server = Servers.start(Servers.ANY_PORT, new BrokenDirectory())) {
            for (String request : List.of(ALIVE_X, "0002 7a78")) {
                try (Wire wire = Wire.to(server)) {
                    assertThat(wire.send(request).readAll()).isEmpty();
                }
            }
            assertThat(server.registrations().get()).isEmpty();
            try (Wire wire = Wire.to(server)) {
                assertThat(wire.send("0001 6e").readAll()).hasSize(8);
            }
        }
    }

    @Test
    void accept_fails_closesOldestPendingConnectionAndContinues() {
        EmbeddedChannel oldest = new EmbeddedChannel();
        RequestCounters counters = new RequestCounters();
        PendingConnections pending =
                new PendingConnections(EpmdLimits.DEFAULTS, counters, System::nanoTime);
        assertThat(pending.enter(oldest, InetAddress.getLoopbackAddress(), true)).isPresent();
        EmbeddedChannel listener = new EmbeddedChannel(new AcceptFaultHandler(pending, counters));
        listener.pipeline().fireExceptionCaught(new IOException("Too many open files"));
        assertThat(oldest.isOpen()).isFalse();
        assertThat(listener.isOpen()).isTrue();
        assertThat(listener.config().isAutoRead()).isTrue();
        assertThat(counters.statistics().acceptFailures()).isEqualTo(1);
    }

    /// Without the pause, the event loop would spin on failing accepts until a connection closes.
    @Test
    void accept_failsWithNoPendingConnections_pauses() {
        RequestCounters counters = new RequestCounters();
        PendingConnections pending =
                new PendingConnections(EpmdLimits.DEFAULTS, counters, System::nanoTime);
        EmbeddedChannel listener = new EmbeddedChannel(new AcceptFaultHandler(pending, counters));
        listener.freezeTime();
        listener.pipeline().fireExceptionCaught(new IOException("Too many open files"));
        assertThat(listener.isOpen()).isTrue();
        assertThat(listener.config().isAutoRead()).isFalse();
        listener.advanceTimeBy(100, TimeUnit.MILLISECONDS);
        listener.runScheduledPendingTasks();
        assertThat(listener.config().isAutoRead()).isTrue();
    }
}
