package io.epmesh.core.adoption;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.Sources;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The peer opens its HTTP, metrics and DNS ports only after it has stopped the epmd, and cannot
/// run without them. So they must be checked before the takeover.
class TakeoverCheckTest {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    @TempDir private Path directory;

    @ParameterizedTest
    @EnumSource(names = {"HTTP", "METRICS", "DNS"})
    void obstacle_busyTcpPort_isNamed(ConfigurationKey key) throws Exception {
        try (ServerSocket busy = new ServerSocket(0, 1, LOOPBACK)) {
            assertThat(obstacle(key, busy.getLocalPort()))
                    .get()
                    .asString()
                    .startsWith("takeover: %s: cannot listen on".formatted(key.key()));
        }
        assertThat(obstacle(key, 0)).isEmpty();
    }

    @Test
    void obstacle_busyUdpPortOfDns_isNamed() throws Exception {
        try (DatagramSocket busy = new DatagramSocket(0, LOOPBACK)) {
            assertThat(obstacle(ConfigurationKey.DNS, busy.getLocalPort())).isPresent();
        }
    }

    private Optional<String> obstacle(ConfigurationKey key, int port) throws Exception {
        Map<ConfigurationKey, String> flags = new EnumMap<>(ConfigurationKey.class);
        flags.put(ConfigurationKey.DATA_DIR, directory.toString());
        flags.put(ConfigurationKey.HTTP, "off");
        flags.put(key, "127.0.0.1:" + port);
        return TakeoverCheck.obstacle(
                Configuration.of(
                        Sources.read(flags, Optional.empty(), Map.of()), HostFacts.read(Map.of())));
    }
}
