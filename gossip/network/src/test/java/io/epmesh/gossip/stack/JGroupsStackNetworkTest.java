package io.epmesh.gossip.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.TestPorts;
import io.epmesh.base.Waits;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.discovery.AddressBook;
import io.epmesh.gossip.discovery.NetworkReport;
import io.epmesh.gossip.discovery.NetworkSettings;
import io.epmesh.gossip.transport.KeySource;
import io.epmesh.gossip.transport.MeshKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.spi.ToolProvider;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jgroups.JChannel;
import org.jgroups.protocols.TCPPING;
import org.jgroups.stack.IpAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Real JGroups stacks on loopback. `StacksTest` has whole peers on several hosts.
@Tag("integration")
class JGroupsStackNetworkTest {
    private static final String UPPER =
            "<MERGE3 min_interval=\"1s\" max_interval=\"2s\"/><pbcast.NAKACK2 use_mcast_xmit=\"false\"/><UNICAST3/><pbcast.STABLE/><pbcast.GMS join_timeout=\"200ms\"/>";

    @TempDir Path directory;
    private final List<AutoCloseable> started = new ArrayList<>();
    private Path key;
    private int seed;

    @BeforeEach
    void prepare() throws IOException {
        key = newKey("mesh");
        seed = TestPorts.reserve();
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : started.reversed()) {
            each.close();
        }
    }

    /// This stack has no heartbeat protocol, so no timeout can close the connection on a slow
    /// machine.
    @Test
    void largestState_arrivesWhole_andAPeerThatEndsIsReported() throws Exception {
        String stack = file("<TCP bundler_type=\"no-bundler\"/><TCPPING port_range=\"0\"/>");
        StackPeer first = start(stack, key, seed);
        first.awaitView(1);
        StackPeer second = start(stack, key, TestPorts.reserve());
        first.awaitView(2);
        second.awaitView(2);
        int parts = Limits.MESSAGE_BYTES / Limits.PART_BYTES;
        byte[] part = new byte[Limits.PART_BYTES];

        IntStream.range(0, parts).forEach(_ -> first.network.send(second.id, part));
        Waits.await().until(second.received::get, it -> it == parts);

        second.close();
        Waits.await()
                .until(() -> {
                    first.network.send(second.id, new byte[1]);
                    return first.suspects.contains(second.id);
                });
    }

    /// The first peer has no other host in `join`, so its list of hosts becomes empty.
    @Test
    void peerThatHasLeft_isNoHostOfTcpPing() throws Exception {
        StackPeer first = start("tcp", key, seed);
        first.awaitView(1);
        int port = TestPorts.reserve();
        StackPeer second = start("tcp", key, port);
        first.awaitView(2);
        AddressBook book = first.network.search().book();
        InetSocketAddress address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port);
        TCPPING ping =
                ((JGroupsStackNetwork) first.network)
                        .channel()
                        .orElseThrow()
                        .transport()
                        .getProtocolStack()
                        .findProtocol(TCPPING.class);
        book.learn(second.id, 1, address);
        Waits.await().until(ping::getInitialHosts, it -> it.contains(new IpAddress(address)));
        assertThat(ping.getDynamicHostList()).contains(":" + port);

        second.close();
        book.left(second.id, 1, address);

        Waits.await().until(ping::getInitialHosts, Collection::isEmpty);
        Waits.await().until(ping::getDynamicHostList, it -> !it.contains(":" + port));
    }

    @Test
    void unauthenticatedClients_silentOrWrongKey_neitherJoinNorDelayPeers() throws Exception {
        StackPeer first = start("tcp", key, seed);
        first.awaitView(1);
        for (int i = 0; i < 150; i++) {
            started.add(new Socket(InetAddress.ofLiteral("127.0.0.1"), seed));
        }
        StackPeer foreign = start("tcp", newKey("other"), TestPorts.reserve());
        StackPeer keyless =
                new StackPeer(
                        new StackSettings("tcp", Optional.empty(), true, Set.of()),
                        Optional.empty(),
                        TestPorts.reserve(),
                        seed);
        started.add(keyless);
        StackPeer second = start("tcp", key, TestPorts.reserve());

        foreign.awaitProblem("mesh's key");
        keyless.awaitView(1);
        first.awaitView(2);
        assertThat(first.view())
                .containsExactlyInAnyOrder(first.id.toString(), second.id.toString());
        assertThat(foreign.network.mayStartAlone()).isFalse();
    }

    /// This caller accepts the mesh's certificate, so only the called side can refuse it.
    @Test
    void caller_trustsTheMeshButHasAnotherKey_isRefused() throws Exception {
        StackPeer first = start("tcp", key, seed);
        Path both = newKey("other");
        Files.writeString(both, Files.readString(both) + Files.readString(key));
        start("tcp", both, TestPorts.reserve());

        Waits.await().until(() -> first.network.report().otherKeys(), List.of("127.0.0.1")::equals);
        assertThat(first.view()).hasSizeLessThan(2);
    }

    @Test
    void otherKey_replacedByTheRightOne_isNoLongerReported() throws Exception {
        Path other = newKey("other");
        StackPeer first = start("tcp", key, seed);
        StackPeer second = start("tcp", other, TestPorts.reserve());
        Waits.await().until(() -> !first.network.report().otherKeys().isEmpty());
        Waits.await().until(() -> !second.network.report().otherKeys().isEmpty());

        Files.writeString(other, Files.readString(key));
        first.awaitView(2);
        second.awaitView(2);

        assertThat(first.network.report().otherKeys()).isEmpty();
        assertThat(second.network.report().otherKeys()).isEmpty();
    }

    @Test
    void key_isReplacedOnOnePeer_openConnectionsEndUntilTheOtherHasIt() throws Exception {
        Path copy = Files.copy(key, directory.resolve("copy"));
        StackPeer first = start("tcp", key, seed);
        StackPeer second = start("tcp", copy, TestPorts.reserve());
        second.awaitView(2);
        String next = Files.readString(newKey("next"));

        Files.writeString(key, next);
        second.awaitProblem("mesh's key");

        Files.writeString(copy, next);
        Waits.await()
                .until(() -> {
                    second.network.send(first.id, new byte[1]);
                    return first.received.get() > 0;
                });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    <UDP/><PING/>                          | cannot protect gossip over UDP
                    <TCP_NIO2/><TCPPING/>                  | cannot protect gossip over TCP_NIO2
                    <TCP/><MPING/>                         | MPING would bypass
                    <TCP/><MPING/>                         | replace MPING with <TCPPING/>
                    <TCP/><MPING/><TCPPING/><FORK/>        | remove MPING, remove FORK
                    <TCP/><TCPGOSSIP/>                     | TCPGOSSIP would bypass
                    <TUNNEL use_nio="${unset:true}"/><PING/> | use_nio of TUNNEL would bypass
                    <TCP tls.enabled="true"/><TCPPING/>    | tls.enabled of TCP would bypass
                    <TCP/><TCPPONG/>                       | unknown protocol TCPPONG
                    <TCP/><java.lang.String/>              | unknown protocol java.lang.String
                    <TCP/>                                 | is not a whole stack
                    <TCP bind_prot="1"/><TCPPING/>         | bind_prot
                    <TCP bind_addr="0.0.0.0"/><TCPPING/>   | remove bind_addr="0.0.0.0"
                    <TCP bind_port='1'/><TCPPING/>         | double quotes
                    """)
    void stack_badOrUnprotected_doesNotRunAndSaysWhy(String lower, String reason) throws Exception {
        StackPeer peer = start(file(lower), key, seed);

        peer.awaitProblem(reason);
        assertThat(peer.network.report().stack()).isEmpty();
        assertThat(peer.network.mayStartAlone()).isFalse();
    }

    @Test
    void stack_withoutAKey_doesNotRun() {
        try (StackPeer peer = new StackPeer(secure("tcp"), Optional.empty(), seed)) {
            peer.awaitProblem("without a key");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "gossip-port, 'connect the interface that has this address, or set gossip-address'",
        "gossip-address, correct or remove gossip-address"
    })
    void address_onNoConnectedInterface_blamesGossipAddressOnlyIfItIsSet(
            String given, String advice) throws Exception {
        var place =
                new NetworkSettings.Place(
                        InetAddress.ofLiteral("192.0.2.1"), seed, Optional.empty());

        StackRehearsal result =
                StackRehearsal.of(
                        new StackSettings("tcp", Optional.empty(), false, Set.of(given)),
                        new NetworkSettings(
                                "test",
                                new PeerId(1, 1),
                                1,
                                () -> place,
                                new NetworkSettings.Join(List.of(), Optional.empty()),
                                Optional.of(KeySource.of(key))),
                        Waits.HANG);

        assertThat(result)
                .isInstanceOfSatisfying(
                        StackRehearsal.Failed.class,
                        it -> assertThat(it.problem().sentence()).contains(advice));
    }

    @Test
    void port_inUse_isReportedAndTriedAgain() throws Exception {
        StackPeer peer;
        try (var _ = new ServerSocket(seed, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            peer = start("tcp", key, seed);
            peer.awaitProblem("cannot open a port");
        }

        Waits.await().until(peer.network::mayStartAlone);
        assertThat(peer.network.report().problems()).isEmpty();
    }

    @Test
    void file_overridesSettingsAndHasAPortWithoutTls_runsAndNamesThem() throws Exception {
        String lower =
                "<TCP bind_port=\"%1$d\"/><TCPPING initial_hosts=\"127.0.0.1[%1$d]\" port_range=\"0\"/><FD_SOCK2/>"
                        .formatted(seed);
        StackPeer peer = start(file(lower), key, 1);

        peer.awaitView(1);
        NetworkReport.Stack stack = peer.network.report().stack().orElseThrow();
        assertThat(stack.protocols()).doesNotContain("FD_SOCK2");
        assertThat(stack.ignored())
                .extracting(it -> it.text().replaceFirst(" is .*", ""))
                .containsExactly("FD_SOCK2", "gossip-port", "join 127.0.0.1");
    }

    @Test
    void plugin_blocksInDiscovery_holdsUpNoCaller() throws Exception {
        String lower = "<TCP/><example.Stuck/>";
        var stack = new StackSettings(file(lower), Optional.of(stuckPlugin()), false, Set.of());
        try (StackPeer peer = new StackPeer(stack, Optional.of(key), seed)) {
            Waits.await().until(peer.network::report, it -> it.stack().isPresent());

            peer.network.sendToUnoccupied(new byte[1]);
            peer.network.send(new PeerId(9, 9), new byte[1]);
            assertThat(peer.network.report().stack().orElseThrow().protocols()).contains("Stuck");
            assertThat(peer.view()).isEmpty();
            assertThat(peer.network.mayStartAlone()).isFalse();
        }
    }

    private Path stuckPlugin() throws Exception {
        Path source =
                Files.writeString(
                        directory.resolve("Stuck.java"),
                        """
                        package example;
                        public class Stuck extends org.jgroups.protocols.PING {
                            public void findMembers(java.util.List m, boolean i, org.jgroups.util.Responses r) {
                                org.jgroups.util.Util.sleep(Long.MAX_VALUE);
                            }
                        }
                        """);
        Path jgroups =
                Path.of(JChannel.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        Path plugins = Files.createDirectory(directory.resolve("plugins"));
        run("javac", "-cp", jgroups, "-d", directory, source);
        run("jar", "cf", plugins.resolve("stuck.jar"), "-C", directory, "example");
        return plugins;
    }

    private static void run(String tool, Object... arguments) {
        String[] words = Stream.of(arguments).map(Object::toString).toArray(String[]::new);
        assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, words))
                .isZero();
    }

    private StackPeer start(String stack, Path itsKey, int port) {
        StackPeer peer = new StackPeer(secure(stack), Optional.of(itsKey), port, seed);
        started.add(peer);
        return peer;
    }

    private static StackSettings secure(String name) {
        return new StackSettings(name, Optional.empty(), false, Set.of("gossip-port"));
    }

    /// Writes a stack file as a Windows editor would, with a byte order mark and CRLF. Returns its
    /// path.
    private String file(String lower) throws IOException {
        return Files.writeString(
                        directory.resolve("stack.xml"),
                        "\ufeff<?xml version=\"1.0\"?>\r\n<config>"
                                + lower
                                + UPPER
                                + "</config>\r\n")
                .toString();
    }

    private Path newKey(String name) throws IOException {
        MeshKey.create(directory.resolve(name));
        return directory.resolve(name);
    }
}
