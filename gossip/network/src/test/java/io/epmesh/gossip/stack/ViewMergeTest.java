package io.epmesh.gossip.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Waits;
import io.epmesh.gossip.transport.MeshKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two peers with their own JGroups views learn of each other through gossip.
@Tag("integration")
class ViewMergeTest {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    /// `MERGE3` first runs after the peers have found each other.
    private static final String STACK =
            """
            <config>
                <TCP bundler_type="no-bundler"/>
                <TCPPING port_range="0"/>
                <MERGE3 min_interval="6s" max_interval="7s"/>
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
        int[] ports = freePorts();
        try (StackPeer a = alone(ports[0]);
                StackPeer b = alone(ports[1])) {
            a.awaitView(1);
            b.awaitView(1);
            a.network.search().book().learn(b.id, 1, new InetSocketAddress(LOOPBACK, ports[1]));
            b.network.search().book().learn(a.id, 1, new InetSocketAddress(LOOPBACK, ports[0]));
            // A peer saves an address right after it has set the hosts.
            Waits.await()
                    .until(() -> Files.exists(saved(ports[0])) && Files.exists(saved(ports[1])));

            a.network.view(Set.of(b.id));
            b.network.view(Set.of(a.id));
            Waits.await()
                    .until(() -> {
                        greet(a, b);
                        greet(b, a);
                        return a.received.get() > 0 && b.received.get() > 0;
                    });

            a.awaitView(2);
            b.awaitView(2);
            assertThat(a.view()).isEqualTo(b.view());
        }
    }

    private static void greet(StackPeer from, StackPeer to) {
        from.network.sendToVacantAddresses(new byte[1]);
        from.network.send(to.id, new byte[1]);
    }

    private StackPeer alone(int port) {
        String file = directory.resolve("stack.xml").toString();
        StackSettings stack =
                new StackSettings(file, Optional.empty(), false, Set.of("gossip-port"));
        return new StackPeer(
                stack, Optional.of(directory.resolve("key")), Optional.of(saved(port)), port, port);
    }

    private Path saved(int port) {
        return directory.resolve("peers-" + port);
    }

    private static int[] freePorts() throws IOException {
        try (ServerSocket one = new ServerSocket(0);
                ServerSocket other = new ServerSocket(0)) {
            return new int[] {one.getLocalPort(), other.getLocalPort()};
        }
    }
}
