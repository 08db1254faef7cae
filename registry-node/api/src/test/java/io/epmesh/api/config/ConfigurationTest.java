package io.epmesh.api.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.epmesh.base.network.PortRange;
import io.epmesh.gossip.discovery.JoinTarget;
import io.epmesh.gossip.stack.StackSettings;
import io.epmesh.gossip.transport.KeySource;
import io.epmesh.names.FullName;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigurationTest {
    static final HostFacts FACTS =
            new HostFacts(
                    List.of("h1", "h1.example"),
                    List.of(address("10.0.0.1"), address("2001:db8::1")),
                    Map.of(
                            "mesh", List.of(address("127.77.0.1"), address("10.0.0.9")),
                            "mesh.local", List.of(address("127.77.0.1")),
                            "far", List.of(address("10.0.0.9")),
                            "here", List.of(address("127.0.0.1"))),
                    Path.of("/state/epmesh"));

    @TempDir private Path directory;

    @Test
    void of_nothingGiven_hasTheTestedDefaultOfEveryKey() throws Exception {
        Map<ConfigurationKey, String> defaults = new EnumMap<>(ConfigurationKey.class);
        defaults.put(ConfigurationKey.EPMD_PORT, "4369");
        defaults.put(ConfigurationKey.EPMD_ADDRESS, "all");
        defaults.put(ConfigurationKey.EPMD_ALLOW, "any");
        defaults.put(ConfigurationKey.MESH_READ_ALLOW, "peers,mapped");
        defaults.put(ConfigurationKey.REGISTER_ALLOW, "local");
        defaults.put(ConfigurationKey.REMOTE_ACCESS, "true");
        defaults.put(ConfigurationKey.PACKET_TIMEOUT, "60s");
        defaults.put(ConfigurationKey.REPLY_DELAY, "none");
        defaults.put(ConfigurationKey.RELAXED_COMMAND_CHECK, "false");
        defaults.put(ConfigurationKey.STOP_ON_KILL, "true");
        defaults.put(ConfigurationKey.ASK_NODES, "true");
        defaults.put(ConfigurationKey.TAKEOVER, "false");
        defaults.put(ConfigurationKey.HOST_NAME, "h1,h1.example,10.0.0.1,2001:db8:0:0:0:0:0:1");
        defaults.put(ConfigurationKey.ADVERTISE, "127.0.0.1");
        defaults.put(ConfigurationKey.MESH_NAME, "epmesh");
        defaults.put(ConfigurationKey.GOSSIP_ADDRESS, "127.0.0.1");
        defaults.put(ConfigurationKey.GOSSIP_PORT, "4370");
        defaults.put(ConfigurationKey.PORT_BASE, "4370");
        defaults.put(ConfigurationKey.GOSSIP_ADVERTISE, "gossip-address");
        defaults.put(ConfigurationKey.GOSSIP_STACK, "default");
        defaults.put(ConfigurationKey.GOSSIP_PLUGINS, "none");
        defaults.put(ConfigurationKey.JOIN, "none");
        defaults.put(ConfigurationKey.JOIN_PASSWORD_FILE, "none");
        defaults.put(ConfigurationKey.KEY_FILE, "none");
        defaults.put(ConfigurationKey.NODE_TLS, "false");
        defaults.put(ConfigurationKey.INSECURE_GOSSIP, "false");
        defaults.put(ConfigurationKey.LEAVE_ON_STOP, "false");
        defaults.put(ConfigurationKey.OPERATOR_FILE, "none");
        defaults.put(ConfigurationKey.DATA_DIR, "/state/epmesh");
        defaults.put(ConfigurationKey.HTTP, "127.0.0.1:4371");
        defaults.put(ConfigurationKey.DNS, "127.0.0.1:4373");
        defaults.put(ConfigurationKey.STATIC_PORT, "none");
        defaults.put(ConfigurationKey.RELAY, "off");
        defaults.put(ConfigurationKey.MESH_HOST, "none");
        defaults.put(ConfigurationKey.RELAY_PORT, "4372");
        defaults.put(ConfigurationKey.CABLE_PORTS, "any");
        defaults.put(ConfigurationKey.LOG_LEVEL, "info");
        defaults.put(ConfigurationKey.LOG_FILE, "none");
        defaults.put(ConfigurationKey.METRICS, "off");
        defaults.put(ConfigurationKey.LOG_FORMAT, "text");
        assertThat(defaults).containsOnlyKeys(ConfigurationKey.values());

        Configuration configuration = of(Map.of(), Map.of());

        assertThat(configuration.settings())
                .containsExactlyElementsOf(
                        defaults.entrySet().stream()
                                .map(e -> new Setting(e.getKey().key(), e.getValue(), "default"))
                                .toList());
        assertThat(configuration)
                .usingRecursiveComparison()
                .ignoringFields("settings")
                .isEqualTo(
                        new Configuration(
                                new Configuration.Epmd(
                                        4369,
                                        List.of(),
                                        Allowed.ANY,
                                        new Allowed(false, true, true, List.of()),
                                        Allowed.LOCAL,
                                        true,
                                        Duration.ofSeconds(60),
                                        Duration.ZERO,
                                        false,
                                        true,
                                        true),
                                false,
                                new Configuration.Host(
                                        List.of(
                                                "h1",
                                                "h1.example",
                                                "10.0.0.1",
                                                "2001:db8:0:0:0:0:0:1"),
                                        List.of(address("127.0.0.1"))),
                                new Configuration.Gossip(
                                        "epmesh",
                                        address("127.0.0.1"),
                                        false,
                                        4370,
                                        Optional.empty(),
                                        List.of(),
                                        Optional.empty(),
                                        false,
                                        Optional.empty()),
                                false,
                                false,
                                Optional.empty(),
                                Path.of("/state/epmesh"),
                                Optional.of(new InetSocketAddress(address("127.0.0.1"), 4371)),
                                Optional.empty(),
                                Optional.of(new InetSocketAddress(address("127.0.0.1"), 4373)),
                                new Configuration.Relay(
                                        RelayMode.OFF, Optional.empty(), 4372, PortRange.ANY),
                                List.of(),
                                Level.INFO,
                                Optional.empty(),
                                LogFormat.TEXT,
                                List.of()));
    }

    @Test
    void of_allKeysSet_parsesEachValue() throws Exception {
        Configuration configuration =
                of(
                        Map.of(),
                        Map.of(),
                        """
                        # a peer of three
                        epmd-port = 14369
                        epmd-address = 10.0.0.1, ::1   # and loopback
                        epmd-allow = peers, 10.0.0.0/8
                        mesh-read-allow = local
                        remote-access = false
                        register-allow = local 172.17.0.0/16
                        packet-timeout = 2500ms
                        reply-delay = 2s
                        relaxed-command-check = true
                        stop-on-kill = false
                        ask-nodes = false
                        takeover = true
                        host-name=h9
                        advertise = 192.0.2.7,2001:db8::7
                        mesh-name = shop.test
                        gossip-address = 10.0.0.1
                        port-base = 24370
                        gossip-port = 14370
                        gossip-advertise = 192.0.2.8:4000
                        gossip-stack = TCP
                        gossip-plugins = /opt/plugins
                        join = h2, h3:99, [2001:db8::3]:98, dns:peers.test, multicast
                        key-file = /etc/epmesh/mesh.pem
                        node-tls = true
                        insecure-gossip = true
                        leave-on-stop = true
                        operator-file = /etc/epmesh/operator
                        join-password-file = /etc/epmesh/database
                        data-dir = /var/tmp/../tmp/peer
                        http = [::1]:0
                        dns = off
                        static-port = rabbit@*=25672, 9100
                        relay = all
                        mesh-host = mesh
                        relay-port = 14372
                        cable-ports = 29000-29099
                        log-level = debug
                        log-file = /var/log/peer.log
                        metrics = [::]:4374
                        log-format = json
                        """);

        assertThat(configuration.epmd())
                .isEqualTo(
                        new Configuration.Epmd(
                                14369,
                                List.of(address("10.0.0.1"), address("::1")),
                                new Allowed(
                                        false,
                                        true,
                                        false,
                                        List.of(new Subnet(address("10.0.0.0"), 8))),
                                Allowed.LOCAL,
                                new Allowed(
                                        false,
                                        false,
                                        false,
                                        List.of(new Subnet(address("172.17.0.0"), 16))),
                                false,
                                Duration.ofMillis(2500),
                                Duration.ofSeconds(2),
                                true,
                                false,
                                false));
        assertThat(configuration.takeover()).isTrue();
        assertThat(configuration.host())
                .isEqualTo(
                        new Configuration.Host(
                                List.of("h9"),
                                List.of(address("192.0.2.7"), address("2001:db8::7"))));
        assertThat(configuration.gossip())
                .isEqualTo(
                        new Configuration.Gossip(
                                "shop.test",
                                address("10.0.0.1"),
                                false,
                                14370,
                                Optional.of(new InetSocketAddress(address("192.0.2.8"), 4000)),
                                List.of(
                                        new JoinTarget.Peer("h2", 14370, OptionalInt.empty()),
                                        new JoinTarget.Peer("h3", 99, OptionalInt.empty()),
                                        new JoinTarget.Peer(
                                                "2001:db8:0:0:0:0:0:3", 98, OptionalInt.empty()),
                                        new JoinTarget.DnsName(
                                                "peers.test", 14370, OptionalInt.empty()),
                                        new JoinTarget.Multicast(4370)),
                                Optional.of(KeySource.of(Path.of("/etc/epmesh/mesh.pem"))),
                                true,
                                Optional.of(
                                        new StackSettings(
                                                "tcp",
                                                Optional.of(Path.of("/opt/plugins")),
                                                true,
                                                Stream.of(ConfigurationKey.values())
                                                        .map(ConfigurationKey::key)
                                                        .collect(Collectors.toSet())))));
        assertThat(configuration.leavesOnStop()).isTrue();
        assertThat(configuration.operatorFile()).contains(Path.of("/etc/epmesh/operator"));
        assertThat(configuration.dataDir()).isEqualTo(Path.of("/var/tmp/peer"));
        assertThat(configuration.http()).contains(new InetSocketAddress(address("::1"), 0));
        assertThat(configuration.staticPorts())
                .satisfiesExactly(
                        first -> {
                            assertThat(first.port()).isEqualTo(25672);
                            assertThat(first.nodes().matches(FullName.parse("rabbit@h1"))).isTrue();
                            assertThat(first.nodes().matches(FullName.parse("other@h1"))).isFalse();
                        },
                        second -> {
                            assertThat(second.port()).isEqualTo(9100);
                            assertThat(second.nodes().matches(FullName.parse("other@h1"))).isTrue();
                        });
        assertThat(configuration.relay())
                .isEqualTo(
                        new Configuration.Relay(
                                RelayMode.ALL,
                                Optional.of(
                                        new MeshHost(
                                                List.of("mesh"),
                                                Map.of("mesh", List.of(address("127.77.0.1"))))),
                                14372,
                                new PortRange(29000, 29099)));
        assertThat(configuration.nodeTls()).isTrue();
        assertThat(configuration.logLevel()).isEqualTo(Level.DEBUG);
        assertThat(configuration.logFormat()).isEqualTo(LogFormat.JSON);
        assertThat(configuration.settings()).allMatch(s -> s.origin().startsWith("file "));
    }

    @Test
    void of_keyInAllSources_flagOverridesEnvironmentOverridesFile() throws Exception {
        String file = "epmd-port = 1\nmesh-name = file\ngossip-port = 3\n";
        Map<String, String> environment =
                Map.of("EPMESH_EPMD_PORT", "2", "EPMESH_MESH_NAME", "env", "ERL_EPMD_PORT", "9");

        Configuration configuration =
                of(Map.of(ConfigurationKey.EPMD_PORT, "4"), environment, file);

        assertThat(configuration.settings())
                .contains(
                        new Setting("epmd-port", "4", "flag --epmd-port"),
                        new Setting("mesh-name", "env", "environment EPMESH_MESH_NAME"),
                        new Setting("gossip-port", "3", "file " + file() + ":3"));
        assertThat(configuration.epmd().port()).isEqualTo(4);
    }

    /// Users who ask a peer for its settings may be in another directory than the peer.
    @Test
    void of_relativePaths_areShownAbsolute() throws Exception {
        Configuration configuration =
                of(
                        Map.of(
                                ConfigurationKey.DATA_DIR,
                                "try",
                                ConfigurationKey.KEY_FILE,
                                "mesh.pem"),
                        Map.of());
        assertThat(configuration.settings())
                .contains(
                        new Setting(
                                "data-dir",
                                Path.of("try").toAbsolutePath().toString(),
                                "flag --data-dir"),
                        new Setting(
                                "key-file",
                                Path.of("mesh.pem").toAbsolutePath().toString(),
                                "flag --key-file"),
                        new Setting("operator-file", "none", "default"));
    }

    @Test
    void of_epmdsOwnVariables_areHonoured() throws Exception {
        Configuration configuration =
                of(
                        Map.of(),
                        Map.of(
                                "ERL_EPMD_PORT",
                                "5000",
                                "ERL_EPMD_ADDRESS",
                                "10.0.0.1 ::1",
                                "ERL_EPMD_RELAXED_COMMAND_CHECK",
                                ""));

        assertThat(configuration.epmd())
                .isEqualTo(
                        new Configuration.Epmd(
                                5000,
                                List.of(address("10.0.0.1"), address("::1")),
                                Allowed.ANY,
                                new Allowed(false, true, true, List.of()),
                                Allowed.LOCAL,
                                true,
                                Duration.ofSeconds(60),
                                Duration.ZERO,
                                true,
                                true,
                                true));
        assertThat(of(Map.of(), Map.of("ERL_EPMD_ADDRESS", " ,")).epmd().addresses()).isEmpty();
        assertThat(of(Map.of(), Map.of("ERL_EPMD_ADDRESS", ",10.0.0.1, ,::1,")).epmd().addresses())
                .containsExactly(address("10.0.0.1"), address("::1"));
    }

    @Test
    void of_bothSpellings_ourVariableWins() throws Exception {
        Map<String, String> both =
                Map.of("EPMESH_LOG", "trace", "EPMESH_LOG_LEVEL", "error", "EPMESH_PEER", "h:1");

        assertThat(of(Map.of(), both).logLevel()).isEqualTo(Level.ERROR);
        assertThat(of(Map.of(), Map.of("EPMESH_LOG", "trace")).logLevel()).isEqualTo(Level.TRACE);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "epmd-port | 65536 | a port, 1..65535, or 0 for any free one",
                "epmd-port | -1 | a port, 1..65535, or 0 for any free one",
                "epmd-port | 0x10 | a port, 1..65535, or 0 for any free one",
                "epmd-address | localhost | all, or IPv4 and IPv6 addresses separated by commas",
                "epmd-address | 127.1 | all, or IPv4 and IPv6 addresses separated by commas",
                "epmd-address | 10.0.0.1,,::1 | all, or IPv4 and IPv6 addresses separated by"
                        + " commas",
                "epmd-allow | anybody | any, or local, peers, mapped, addresses and networks such as"
                        + " 10.0.0.0/8 (no bits set after the prefix), separated by commas",
                "epmd-allow | any,local | any, or local, peers, mapped, addresses and networks such as"
                        + " 10.0.0.0/8 (no bits set after the prefix), separated by commas",
                "epmd-allow | 10.0.0.1/8 | any, or local, peers, mapped, addresses and networks such as"
                        + " 10.0.0.0/8 (no bits set after the prefix), separated by commas",
                "register-allow | peers | local, addresses and networks such as 172.17.0.0/16 (no"
                        + " bits set after the prefix), separated by commas",
                "register-allow | 172.17.0.0/33 | local, addresses and networks such as"
                        + " 172.17.0.0/16 (no bits set after the prefix), separated by commas",
                "packet-timeout | 60 | a time from 1s to 1h, with the unit ms, s, m or h",
                "packet-timeout | 999ms | a time from 1s to 1h, with the unit ms, s, m or h",
                "packet-timeout | 61m | a time from 1s to 1h, with the unit ms, s, m or h",
                "relaxed-command-check | maybe | true or false",
                "host-name | a@b | host names separated by commas, each as after the @ of a node"
                        + " name",
                "advertise | 0.0.0.0 | at most one IPv4 and one IPv6 address, interface or"
                        + " network, separated by a comma",
                "advertise | 10.0.0.1,10.0.0.2 | at most one IPv4 and one IPv6 address, interface"
                        + " or network, separated by a comma",
                "port-base | 65533 | the first of four ports, 1..65532",
                "port-base | 0 | the first of four ports, 1..65532",
                "mesh-name | my mesh | 1..64 characters of A-Z a-z 0-9 . _ -",
                "gossip-address | 0.0.0.0 | an IPv4 or IPv6 address of this host, an interface,"
                        + " or a network such as 10.0.0.0/8",
                "gossip-address | 224.0.0.1 | an IPv4 or IPv6 address of this host, an interface,"
                        + " or a network such as 10.0.0.0/8",
                "gossip-advertise | 0.0.0.0:1 | gossip-address, or ADDRESS[:PORT] where other peers"
                        + " can connect",
                "gossip-advertise | h2:1 | gossip-address, or ADDRESS[:PORT] where other peers can"
                        + " connect",
                "gossip-advertise | 10.0.0.1:x | gossip-address, or ADDRESS[:PORT] where other"
                        + " peers can connect",
                "gossip-port | many | a port, 1..65535, or 0 for any free one",
                "node-tls | 2 | true or false",
                "insecure-gossip | 2 | true or false",
                "dns | 0.0.0.0:53 | off, or ADDRESS:PORT with a loopback address",
                "http | 127.0.0.1 | off, or ADDRESS:PORT such as 10.0.0.5:4374, 0.0.0.0:4374 or"
                        + " [::]:4374",
                "static-port | 0 | none, PORT, or a list of GLOB=PORT separated by commas, ports"
                        + " 1..65535",
                "static-port | =9 | none, PORT, or a list of GLOB=PORT separated by commas, ports"
                        + " 1..65535",
                "relay | on | off, module or all",
                "relay-port | 65536 | a port, 1..65535, or 0 for any free one",
                "cable-ports | 29000 | any, or FIRST-LAST, ports 1..65535, the lower one first",
                "cable-ports | 2-1 | any, or FIRST-LAST, ports 1..65535, the lower one first",
                "cable-ports | 0-9 | any, or FIRST-LAST, ports 1..65535, the lower one first",
                "mesh-host | mesh.local | none, or SHORT[,DOTTED]: a host part without a dot, then"
                        + " one with a dot",
                "mesh-host | mesh,other | none, or SHORT[,DOTTED]: a host part without a dot, then"
                        + " one with a dot",
                "mesh-host | mesh,mesh.local,m.x | none, or SHORT[,DOTTED]: a host part without a"
                        + " dot, then one with a dot",
                "mesh-host | a@b | none, or SHORT[,DOTTED]: a host part without a dot, then one"
                        + " with a dot",
                "log-format | xml | text or json",
                "log-level | all | error, warning, info, debug or trace",
            })
    void of_valueOutOfRange_namesValueExpectationAndOrigin(
            String key, String value, String expected) {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(
                        () -> of(Map.of(ConfigurationKey.of(key).orElseThrow(), value), Map.of()))
                .withMessage("%s: %s (expected: %s; from flag --%s)", key, value, expected, key);
    }

    @Test
    void of_relayKeys_turnTheRelayOn() throws Exception {
        assertThat(of(Map.of(), Map.of()).relay().isOn()).isFalse();
        assertThat(of(Map.of(ConfigurationKey.RELAY, "module"), Map.of()).relay())
                .isEqualTo(
                        new Configuration.Relay(
                                RelayMode.MODULE, Optional.empty(), 4372, PortRange.ANY))
                .matches(Configuration.Relay::isOn);
        Configuration.Relay mesh =
                of(
                                Map.of(
                                        ConfigurationKey.MESH_HOST,
                                        "mesh,mesh.local",
                                        ConfigurationKey.RELAY_PORT,
                                        "0"),
                                Map.of())
                        .relay();
        assertThat(mesh.isOn()).isTrue();
        assertThat(mesh.port()).isZero();
        assertThat(mesh.meshHost().orElseThrow().namesByAddress())
                .isEqualTo(Map.of(address("127.77.0.1"), List.of("mesh", "mesh.local")));
    }

    @ParameterizedTest
    @CsvSource({"far", "here", "nowhere"})
    void of_meshHostWithoutALoopbackAddressOfItsOwn_isRefused(String host) {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> of(Map.of(ConfigurationKey.MESH_HOST, host), Map.of()))
                .withMessage(
                        "mesh-host: '%s' has no loopback address of its own in /etc/hosts"
                                + " (expected: a line such as '127.77.0.1 %s'; from flag"
                                + " --mesh-host)",
                        host, host);
    }

    @Test
    void of_meshHostThatIsThisHost_isRefused() {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> of(Map.of(ConfigurationKey.MESH_HOST, "h1"), Map.of()))
                .withMessage(
                        "mesh-host: 'h1' is a name of this host (expected: a name that no host has;"
                                + " from flag --mesh-host)");
    }

    private Path file() {
        return directory.resolve("epmesh.conf");
    }

    private Configuration of(Map<ConfigurationKey, String> flags, Map<String, String> environment)
            throws ConfigurationException {
        return Configuration.of(Sources.read(flags, Optional.empty(), environment), FACTS);
    }

    private Configuration of(
            Map<ConfigurationKey, String> flags, Map<String, String> environment, String file)
            throws Exception {
        Files.writeString(file(), file.lines().collect(Collectors.joining("\n")));
        return Configuration.of(Sources.read(flags, Optional.of(file()), environment), FACTS);
    }

    private static InetAddress address(String literal) {
        return InetAddress.ofLiteral(literal);
    }
}
