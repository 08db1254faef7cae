package io.epmesh.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.base.TestPorts;
import io.epmesh.base.Waits;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Regression test: when a JGroups stack file chose the address and port, the peer still listed,
/// advertised and joined with the configured values.
@Tag("integration")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
class StackAddressTest {
    @TempDir Path directory;
    private final int port = TestPorts.reserve();

    @Test
    void file_choosesAddressAndPort_peersListAdvertiseAndJoinThem() throws Exception {
        try (RunningPeer first = start("127.0.0.2", "gossip-address")) {
            await(first, "status", "has bound 127.0.0.2 (loopback)", "bind_addr");
            try (RunningPeer _ = start("127.0.0.3", "127.0.0.3")) {
                await(
                        first,
                        "peers",
                        "127.0.0.2:" + port,
                        "127.0.0.3:" + port,
                        "\"advertise\":[\"127.0.0.2\"]");
                await(first, "status", "\"joinProblems\":[]");
            }
        }
    }

    @Test
    void portOfTheFile_inUse_adviceNamesTheAttribute() throws Exception {
        try (var _ = new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.2"));
                RunningPeer peer = start("127.0.0.2", "gossip-address")) {
            await(peer, "status", "correct bind_port=");
        }
    }

    private static void await(RunningPeer peer, String resource, String... texts) {
        Waits.await()
                .untilAsserted(() -> assertThat(peer.get("/api/v1/" + resource)).contains(texts));
    }

    private RunningPeer start(String address, String advertised) throws Exception {
        Path stack =
                Files.writeString(
                        directory.resolve(address + ".xml"),
                        """
                        <config><TCP bind_addr="%s" bind_port="%d"/><TCPPING/>
                        <MERGE3 min_interval="1s" max_interval="2s"/><pbcast.NAKACK2/><UNICAST3/>
                        <pbcast.STABLE/><pbcast.GMS join_timeout="200ms"/></config>
                        """
                                .formatted(address, port));
        return RunningPeer.start(
                directory.resolve(address),
                Map.of(
                        ConfigurationKey.GOSSIP_STACK, stack.toString(),
                        ConfigurationKey.INSECURE_GOSSIP, "true",
                        ConfigurationKey.HOST_NAME, address,
                        ConfigurationKey.GOSSIP_ADDRESS, "127.0.0.1",
                        ConfigurationKey.GOSSIP_PORT, "1",
                        ConfigurationKey.GOSSIP_ADVERTISE, advertised,
                        ConfigurationKey.JOIN, "127.0.0.2"));
    }
}
