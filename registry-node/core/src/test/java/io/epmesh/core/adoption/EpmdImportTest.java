package io.epmesh.core.adoption;

import static io.epmesh.base.Polling.await;
import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.Sources;
import io.epmesh.base.TestPorts;
import io.epmesh.core.mesh.DataDirectory;
import io.epmesh.epmd.client.AliveConnection;
import io.epmesh.epmd.client.EpmdClient;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class EpmdImportTest {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    @TempDir private Path directory;

    @Tag("integration")
    @Test
    void run_epmdWithNodes_savesThemAndLeavesItRunning() throws Exception {
        try (ServerSocket node = new ServerSocket(0, 1, LOOPBACK)) {
            int port = TestPorts.reserve();
            Process epmd = startEpmd(port);
            try {
                EpmdClient client = client(port);
                await("epmd answers").until(() -> client.names() instanceof EpmdResult.Listed);
                var alive =
                        client.alive(new NodeName("a"), PortInfo.ofErlangNode(node.getLocalPort()));
                try (AliveConnection _ = ((EpmdResult.Registered) alive).connection()) {
                    assertThat(run(port)).isZero();
                    List<SavedNode> known = saved(port);
                    assertThat(run(port)).isZero();
                    assertThat(saved(port)).as("a known node keeps its age").isEqualTo(known);
                }
                assertThat(epmd.isAlive()).isTrue();
            } finally {
                epmd.destroyForcibly();
            }
            try (RegistrationLog log = RestartRecovery.log(configuration(port, Map.of()))) {
                assertThat(log.nodes())
                        .singleElement()
                        .satisfies(recorded -> {
                            assertThat(recorded.name().value()).isEqualTo("a");
                            assertThat(recorded.info().port()).isEqualTo(node.getLocalPort());
                            assertThat(recorded.socket()).isPresent();
                        });
            }
            try (RegistrationLog log = RestartRecovery.log(configuration(port - 1, Map.of()))) {
                assertThat(log.nodes()).as("at another port").isEmpty();
            }
        }
    }

    @Tag("integration")
    @Test
    void run_takeover_endsTheEpmd() throws Exception {
        int port = TestPorts.reserve();
        Process epmd = startEpmd(port);
        try {
            await("epmd answers").until(() -> client(port).names() instanceof EpmdResult.Listed);
            assertThat(run(port, Map.of(ConfigurationKey.TAKEOVER, "true"))).isZero();
            assertThat(epmd.waitFor(HANG.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } finally {
            epmd.destroyForcibly();
        }
    }

    @Test
    void run_noEpmd_succeeds() throws Exception {
        assertThat(run(TestPorts.reserve())).isZero();
    }

    @Tag("integration")
    @Test
    void run_directoryOfARunningPeer_isRefused() throws Exception {
        int port = TestPorts.reserve();
        Process epmd = startEpmd(port);
        try (FileChannel _ = DataDirectory.lock(directory)) {
            await("epmd answers").until(() -> client(port).names() instanceof EpmdResult.Listed);
            assertThat(run(port)).isEqualTo(1);
        } finally {
            epmd.destroyForcibly();
        }
    }

    @Test
    void run_portZero_isRefused() throws Exception {
        assertThat(run(0)).isEqualTo(1);
    }

    private List<SavedNode> saved(int port) throws Exception {
        try (RegistrationLog log = RestartRecovery.log(configuration(port, Map.of()))) {
            return log.nodes();
        }
    }

    private int run(int port) throws Exception {
        return run(port, Map.of());
    }

    private int run(int port, Map<ConfigurationKey, String> more) throws Exception {
        return EpmdImport.run(configuration(port, more), Optional.empty(), _ -> HANG);
    }

    private Configuration configuration(int port, Map<ConfigurationKey, String> more)
            throws Exception {
        Map<ConfigurationKey, String> flags = new EnumMap<>(ConfigurationKey.class);
        flags.putAll(more);
        flags.put(ConfigurationKey.EPMD_PORT, Integer.toString(port));
        flags.put(ConfigurationKey.DATA_DIR, directory.toString());
        return Configuration.of(
                Sources.read(flags, Optional.empty(), Map.of()), HostFacts.read(Map.of()));
    }

    private static EpmdClient client(int port) {
        return new EpmdClient(new InetSocketAddress(LOOPBACK, port), HANG);
    }

    private static Process startEpmd(int port) throws IOException {
        assumeTrue(
                List.of(System.getenv("PATH").split(":", -1)).stream()
                        .anyMatch(directory -> new File(directory, "epmd").canExecute()),
                "epmd is not installed");
        return new ProcessBuilder("epmd", "-port", Integer.toString(port)).start();
    }
}
