package io.epmesh.gossip.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.TestPorts;
import io.epmesh.base.Waits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.transport.MeshKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.jgroups.protocols.MERGE3;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two peers with their own JGroups views learn of each other through gossip.
@Tag("integration")
class ViewMergeTest {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    /// The port of a third host in `join`.
    private static final int DEAD_SEED = 2;

    /// `MERGE3` runs only when the test says so.
    private static final String STACK =
            """
            <config>
                <TCP bundler_type="no-bundler"/>
                <TCPPING port_range="0"/>
                <MERGE3 min_interval="1h" max_interval="2h"/>
                <pbcast.NAKACK2 use_mcast_xmit="false"/>
                <UNICAST3/>
                <pbcast.STABLE/>
                <pbcast.GMS join_timeout="200ms" max_join_attempts="1"/>
            </config>
            """;

    @TempDir Path directory;

    /// Each peer is among the other's hosts when their first discovery requests arrive, so neither
    /// `TCPPING` remembers the other by itself.
    @Test
    void peersThatFindEachOtherBeforeTheirFirstMergeCheck_mergeTheirViews() throws IOException {
        MeshKey.create(directory.resolve("key"));
        Files.writeString(directory.resolve("stack.xml"), STACK);
        int[] ports = {TestPorts.reserve(), TestPorts.reserve()};
        try (StackPeer a = alone(ports[0]);
                StackPeer b = alone(ports[1])) {
            a.awaitView(1);
            b.awaitView(1);
            learn(a, ports[0], b.id, ports[1]);
            learn(b, ports[1], a.id, ports[0]);

            a.network.view(Set.of(b.id));
            b.network.view(Set.of(a.id));
            Waits.await()
                    .until(() -> {
                        greet(a, b);
                        greet(b, a);
                        return a.received.get() > 0 && b.received.get() > 0;
                    });

            learn(a, ports[0], new PeerId(1, 1), 1);
            learn(b, ports[1], new PeerId(1, 1), 1);

            Waits.await()
                    .until(() -> {
                        checkViews(a);
                        checkViews(b);
                        return a.view().size() == 2 && b.view().size() == 2;
                    });
            assertThat(a.view()).isEqualTo(b.view());
        }
    }

    /// Also waits until the peer has set its hosts again, which it does before it saves addresses.
    private void learn(StackPeer peer, int ownPort, PeerId other, int port) {
        peer.network.search().book().learn(other, 1, new InetSocketAddress(LOOPBACK, port));
        Path file = saved(ownPort);
        Waits.await()
                .until(() ->
                        Files.exists(file)
                                && Files.readAllLines(file).contains("127.0.0.1:" + port));
    }

    private static void checkViews(StackPeer peer) {
        StackChannel channel = ((JGroupsStackNetwork) peer.network).channel().orElseThrow();
        MERGE3 merge = channel.transport().getProtocolStack().findProtocol(MERGE3.class);
        merge.checkInconsistencies();
        merge.sendInfo();
    }

    private static void greet(StackPeer from, StackPeer to) {
        from.network.sendToUnoccupied(new byte[1]);
        from.network.send(to.id, new byte[1]);
    }

    private StackPeer alone(int port) {
        String file = directory.resolve("stack.xml").toString();
        StackSettings stack =
                new StackSettings(file, Optional.empty(), false, Set.of("gossip-port"));
        return new StackPeer(
                stack,
                Optional.of(directory.resolve("key")),
                Optional.of(saved(port)),
                port,
                DEAD_SEED);
    }

    private Path saved(int port) {
        return directory.resolve("peers-" + port);
    }
}
