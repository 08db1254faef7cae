package io.epmesh.api.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests where a peer gossips by default, and what follows from that.
class GossipAddressTest {
    private static final HostFacts FACTS =
            new HostFacts(
                    List.of("h1", "h1.example"),
                    List.of(address("10.0.0.1"), address("2001:db8::1")),
                    Map.of(),
                    Path.of("/state"));

    @Test
    void of_gossipBeyondLoopback_needsKeyOrInsecureFlag() throws Exception {
        Map<ConfigurationKey, String> join = Map.of(ConfigurationKey.JOIN, "h2");

        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> of(join, Map.of()))
                .withMessageStartingWith("join: gossip beyond loopback is neither encrypted nor")
                .withMessageContaining("insecure-gossip = true")
                .withMessageEndingWith("from flag --join)");
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> of(Map.of(ConfigurationKey.GOSSIP_ADDRESS, "10.0.0.9"), Map.of()))
                .withMessageEndingWith("from flag --gossip-address)");
        Configuration keyed = of(Map.of(ConfigurationKey.KEY_FILE, "/etc/mesh.pem"), Map.of());
        assertThat(keyed.gossip().address()).isEqualTo(address("10.0.0.1"));
        Configuration consented = of(join, Map.of("EPMESH_INSECURE_GOSSIP", "true"));
        assertThat(consented.gossip().address()).isEqualTo(address("10.0.0.1"));
        assertThat(consented.host().advertise()).containsExactly(address("10.0.0.1"));
        assertThat(
                        of(
                                        Map.of(
                                                ConfigurationKey.JOIN,
                                                "h2",
                                                ConfigurationKey.GOSSIP_ADDRESS,
                                                "::1"),
                                        Map.of())
                                .gossip()
                                .join())
                .hasSize(1);
    }

    /// Without this check, a host with no address yet would gossip in clear text once it gets an
    /// address.
    @Test
    void of_joinOnHostWithoutAddress_needsKeyOrInsecureFlag() throws Exception {
        HostFacts offline = new HostFacts(List.of("h1"), List.of(), Map.of(), Path.of("/state"));
        Sources join =
                Sources.read(Map.of(ConfigurationKey.JOIN, "h2"), Optional.empty(), Map.of());

        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> Configuration.of(join, offline))
                .withMessageStartingWith("join: gossip beyond loopback");
    }

    @Test
    void of_joinOfPeersOnThisHost_staysOnLoopback() throws Exception {
        Configuration second =
                of(
                        Map.of(ConfigurationKey.JOIN, "127.0.0.1:4380, localhost, [::1]:4390"),
                        Map.of());

        assertThat(second.gossip().address()).isEqualTo(address("127.0.0.1"));
        assertThat(second.gossip().follows()).isFalse();
    }

    @Test
    void movedTo_newAddress_updatesDerivedDefaults() throws Exception {
        Map<String, String> consent = Map.of("EPMESH_INSECURE_GOSSIP", "true");
        List<InetAddress> now = List.of(address("10.9.0.1"));
        Configuration free =
                of(Map.of(ConfigurationKey.JOIN, "h2"), consent).movedTo(now.getFirst(), now);
        assertThat(free.gossip().address()).isEqualTo(address("10.9.0.1"));
        assertThat(free.host())
                .isEqualTo(new Configuration.Host(List.of("h1", "h1.example", "10.9.0.1"), now));
        assertThat(free.settings())
                .contains(
                        new Setting("host-name", "h1,h1.example,10.9.0.1", "default"),
                        new Setting("gossip-address", "10.9.0.1", "default"),
                        new Setting("advertise", "10.9.0.1", "default"));

        Configuration given =
                of(
                        Map.of(
                                ConfigurationKey.JOIN,
                                "h2",
                                ConfigurationKey.HOST_NAME,
                                "h9",
                                ConfigurationKey.ADVERTISE,
                                "192.0.2.7"),
                        consent);
        assertThat(given.movedTo(now.getFirst(), now).host()).isEqualTo(given.host());
    }

    @Test
    void of_absentInterfaceOrNetwork_needsKeyOrInsecureFlag() {
        for (String value : List.of("absent0", "198.51.100.0/24")) {
            assertThatThrownBy(() -> of(Map.of(ConfigurationKey.GOSSIP_ADDRESS, value), Map.of()))
                    .hasMessageStartingWith(
                            "gossip-address: " + value + ": gossip beyond loopback");
        }
    }

    @Test
    void of_neitherAddressNorInterfaceNorNetwork_isRefused() {
        for (String value : List.of("localhost", "h1.example", "10.0.0.1/8", "10.0.0.256", "all")) {
            assertThatThrownBy(() -> of(Map.of(ConfigurationKey.GOSSIP_ADDRESS, value), Map.of()))
                    .hasMessageContaining("an interface, or a network");
        }
    }

    private static Configuration of(
            Map<ConfigurationKey, String> flags, Map<String, String> environment)
            throws ConfigurationException {
        return Configuration.of(Sources.read(flags, Optional.empty(), environment), FACTS);
    }

    private static InetAddress address(String literal) {
        return InetAddress.ofLiteral(literal);
    }
}
