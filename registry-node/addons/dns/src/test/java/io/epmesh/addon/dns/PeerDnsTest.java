package io.epmesh.addon.dns;

import static io.epmesh.base.Polling.await;
import static io.epmesh.base.Waits.HANG;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_READ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.HostAliases;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.Setting;
import io.epmesh.api.config.Sources;
import io.epmesh.base.network.Addresses;
import io.epmesh.core.lookup.FakeView;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerDnsTest {
    /// A name that stays in the hosts file until the peer has joined, without a query to the
    /// system.
    private static final String KEPT = "h2.hosts.epmesh.internal";

    @Test
    void start_portIsTaken_failsOnlyIfTheOperatorChoseIt(@TempDir Path directory) throws Exception {
        try (DatagramSocket taken = new DatagramSocket(0, Addresses.LOOPBACK_V4)) {
            String address = "127.0.0.1:" + taken.getLocalPort();
            Configuration chosen = configuration(directory, Map.of(ConfigurationKey.DNS, address));
            assertThatThrownBy(() -> start(chosen))
                    .hasMessageContainingAll("dns: cannot listen on " + address, "dns = off");

            Files.writeString(directory.resolve("hosts"), "10.0.0.2 " + KEPT);
            List<Setting> byDefault = List.of(new Setting("dns", address, "default"));
            try (PeerDns dns = start(withSettings(chosen, byDefault))) {
                assertThat(dns.withBoundAddress(byDefault))
                        .extracting(Setting::value)
                        .containsExactly("off");
                Path inetrc = directory.resolve("inetrc");
                await("the inetrc is written").until(() -> Files.exists(inetrc));
                assertThat(inetrc)
                        .content()
                        .contains("hosts_file")
                        .doesNotContain("nameserver", "resolv_conf");
                assertThat(directory.resolve("hosts")).content().contains("10.0.0.2 " + KEPT);
            }
        }
    }

    /// The file `hosts.client` must follow, because running nodes may have chosen it.
    @Test
    void start_savedAlias_staysOutOfTheDefaultFiles(@TempDir Path directory) throws Exception {
        Files.writeString(directory.resolve("hosts"), "127.200.0.1 far\n10.0.0.2 " + KEPT);
        Files.writeString(directory.resolve("hosts.forward"), "10.0.0.9 " + KEPT);
        try (PeerDns _ = start(directory, Map.of(ConfigurationKey.DNS, "127.0.0.1:0"))) {
            await("the inetrc is written").until(() -> Files.exists(directory.resolve("inetrc")));
        }
        assertThat(directory.resolve("hosts"))
                .hasSameTextualContentAs(directory.resolve("hosts.client"))
                .content()
                .doesNotContain("far", "hosts.client");
        assertThat(directory.resolve("hosts.forward")).content().contains("10.0.0.2 " + KEPT);
        assertThat(directory.resolve("inetrc.forward"))
                .content()
                .contains(directory.resolve("hosts.forward").toString());
    }

    /// Under systemd, earlier versions made the inetrc unreadable to other users when they first
    /// rewrote it.
    @Test
    void start_opensItsFilesToAllUsers(@TempDir Path directory) throws Exception {
        Path inetrc = Files.writeString(directory.resolve("inetrc"), "old");
        Files.setPosixFilePermissions(inetrc, PosixFilePermissions.fromString("rw-r-----"));
        try (PeerDns _ = start(directory, Map.of(ConfigurationKey.DNS, "127.0.0.1:0"))) {
            await("all may read the inetrc")
                    .until(() ->
                            Files.getPosixFilePermissions(inetrc).contains(OTHERS_READ)
                                    && !Files.readString(inetrc).equals("old"));
        }
        assertThat(inetrc).content().contains(directory.resolve("hosts").toString());
        assertThat(Files.getPosixFilePermissions(directory.resolve("hosts"))).contains(OTHERS_READ);
    }

    @Test
    void resolverFile_deletedOrUnreadable_isRestored(@TempDir Path directory) throws Exception {
        Path inetrc = directory.resolve("inetrc");
        Path hosts = directory.resolve("hosts");
        Path answers = Files.writeString(directory.resolve("hosts.system"), "10.0.0.9 db");
        try (PeerDns _ =
                start(
                        configuration(directory, Map.of(ConfigurationKey.DNS, "127.0.0.1:0")),
                        Duration.ofMillis(20))) {
            await("both are written").until(() -> Files.exists(inetrc) && Files.exists(hosts));
            Files.delete(inetrc);
            Files.delete(answers);
            Files.setPosixFilePermissions(hosts, PosixFilePermissions.fromString("rw-------"));

            await("all are back")
                    .until(() ->
                            Files.exists(answers)
                                    && Files.exists(inetrc)
                                    && Files.getPosixFilePermissions(hosts).contains(OTHERS_READ));
        }
    }

    /// Without that answer, a silent name server would fail the calls to a host in two networks.
    @Test
    void negativeAnswer_survivesARestart(@TempDir Path directory) throws Exception {
        Path answers = Files.writeString(directory.resolve("hosts.system"), "# no address: db\n");
        try (PeerDns dns = start(directory, Map.of(ConfigurationKey.DNS, "127.0.0.1:0"))) {
            await("the inetrc is written").until(() -> Files.exists(directory.resolve("inetrc")));
            assertThat(dns.resolved("db").addresses()).contains(List.of());
            assertThat(dns.resolved("other").addresses()).isEmpty();
        }
        assertThat(answers).content().startsWith("# The system").endsWith("# no address: db\n");
    }

    private static PeerDns start(Path directory, Map<ConfigurationKey, String> flags)
            throws Exception {
        return start(configuration(directory, flags));
    }

    private static PeerDns start(Configuration configuration) throws Exception {
        return start(configuration, HANG);
    }

    private static PeerDns start(Configuration configuration, Duration refresh) throws Exception {
        FakeView view = new FakeView();
        view.isJoined = false;
        PeerDns dns = new PeerDns(configuration, view, new HostAliases(), _ -> {});
        dns.start(1, refresh);
        return dns;
    }

    private static Configuration configuration(Path directory, Map<ConfigurationKey, String> flags)
            throws Exception {
        HostFacts facts = new HostFacts(List.of("here"), List.of(), Map.of(), directory);
        return Configuration.of(Sources.read(flags, Optional.empty(), Map.of()), facts);
    }

    private static Configuration withSettings(Configuration c, List<Setting> settings) {
        return new Configuration(
                c.epmd(),
                c.takeover(),
                c.host(),
                c.gossip(),
                c.nodeTls(),
                c.leavesOnStop(),
                c.operatorFile(),
                c.dataDir(),
                c.http(),
                c.metrics(),
                c.dns(),
                c.relay(),
                c.staticPorts(),
                c.logLevel(),
                c.logFile(),
                c.logFormat(),
                settings);
    }
}
