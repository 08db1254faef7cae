package io.epmesh.core.epmd;

import static io.epmesh.core.local.Nodes.LOOPBACK;
import static io.epmesh.core.local.Nodes.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.StaticPort;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.core.local.LocalNodes;
import io.epmesh.core.local.NameWaits;
import io.epmesh.core.local.Nodes;
import io.epmesh.core.local.PeerAddresses;
import io.epmesh.core.lookup.Resolver;
import io.epmesh.core.lookup.Resolvers;
import io.epmesh.core.lookup.ThisHost;
import io.epmesh.core.mesh.FakeMesh;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.names.Glob;
import io.epmesh.names.MeshState;
import io.epmesh.names.PeerDescription;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what this host answers. It is h1, and its address is loopback, which every machine has.
class EpmdDirectoryTest {
    private static final InetAddress PEER = InetAddress.ofLiteral("10.0.0.2");
    private static final InetAddress NON_MEMBER = InetAddress.ofLiteral("10.0.0.66");

    private final MeshState mesh = new MeshState();
    private final List<String> heard = new ArrayList<>();
    private final LocalNodes nodes =
            new LocalNodes(
                    new PeerDescription(
                            4369, "1", "", List.of("h1", "h1.test"), List.of("127.0.0.1")));

    private final EpmdDirectory directory = directory(List.of());

    EpmdDirectoryTest() {
        mesh.describe(1, "127.0.0.1", "h1", "h1.test");
        mesh.describe(2, "10.0.0.2", "h2");
        mesh.register(2, MeshState.verified("a@h2", 9002));
    }

    @Test
    void shortName_ofAnotherHostsNode_isNotFound() {
        assertThat(lookup("a", LOOPBACK)).isEmpty();
        assertThat(lookup("a", PEER)).isEmpty();
    }

    @Test
    void shortName_ofAMappingThatLeadsElsewhere_isNotFound() {
        mesh.map("b@h1", "10.0.0.2", 8001);

        assertThat(lookup("b", LOOPBACK)).isEmpty();
    }

    @Test
    void shortName_ofAMappingForThisHost_isFound_fromAnywhere() {
        mesh.map("b@h1", "10.0.0.2", 8001); // another host; must not hide the next mapping
        mesh.map("b@h1.test", "127.0.0.1", 8002);
        mesh.map("c@h1", "localhost", 8003); // not an address literal

        assertThat(lookup("b", NON_MEMBER).map(PortInfo::port)).hasValue(8002);
        assertThat(lookup("c", NON_MEMBER)).isEmpty();
    }

    @Test
    void fullName_fromHere_isAnsweredWithItsAddress() {
        PortInfo answer = lookup("a@h2", LOOPBACK).orElseThrow();

        assertThat(answer.port()).isEqualTo(9002);
        assertThat(new String(answer.extra().toBytes(), StandardCharsets.UTF_8))
                .isEqualTo("10.0.0.2");
    }

    @Test
    void fullName_remoteClient_isAnsweredToPeersOnly() {
        assertThat(lookup("a@h2", PEER)).isPresent();
        assertThat(lookup("a@h2", NON_MEMBER)).isEmpty();
    }

    @Test
    void fullName_fromAnAddressAmongAPeersHostNames_isAnswered() {
        mesh.describe(3, "10.0.0.3", "h3", "10.0.0.66");

        assertThat(lookup("a@h2", NON_MEMBER)).isPresent();
    }

    /// The name table can lag behind registrations (by 80 ms under load), but a lookup right after
    /// a registration must succeed.
    @Test
    void fullName_localNodeAndStaleTable_usesTheRegistration() {
        nodes.put(Nodes.held(node(1, "b", 9001)));
        PortInfo answer = lookup("b@h1", LOOPBACK).orElseThrow();
        assertThat(answer.port()).isEqualTo(9001);
        assertThat(new String(answer.extra().toBytes(), StandardCharsets.UTF_8))
                .isEqualTo("127.0.0.1");
        assertThat(lookup("b@h1", PEER)).isPresent();
        assertThat(lookup("b@h2", LOOPBACK)).isEmpty();

        mesh.register(1, MeshState.assumed("b@h1", 9000));
        assertThat(lookup("b@h1", LOOPBACK).map(PortInfo::port))
                .as("the table shows its former port")
                .hasValue(9001);
        assertThat(lookup("b@h1.test", LOOPBACK).map(PortInfo::port))
                .as("by another name of this host")
                .hasValue(9001);
        mesh.map("b@h1.test", "10.0.0.2", 8001);
        assertThat(lookup("b@h1.test", LOOPBACK).map(PortInfo::port)).hasValue(8001);

        nodes.remove(node(1, "b", 9001).name());
        assertThat(lookup("b@h1", LOOPBACK)).as("the table shows one that has ended").isEmpty();
    }

    @Test
    void fullName_conflictWithAnotherPeer_returnsTheWinner() {
        mesh.register(2, MeshState.verified("b@mesh", 9002));
        nodes.put(Nodes.held(node(1, "b", 9001)));
        nodes.put(Nodes.named(node(1, "b", 9001), "mesh", Optional.of(5L)));

        assertThat(lookup("b@mesh", LOOPBACK).map(PortInfo::port)).hasValue(9002);
    }

    @ParameterizedTest
    @ValueSource(strings = {"b@localhost", "b@127.0.0.1"})
    void fullName_loopback_isNotAnsweredToAnotherHost(String node) {
        mesh.register(1, MeshState.assumed("b@h1", 9001));
        nodes.put(Nodes.held(node(1, "b", 9001)));

        assertThat(lookup(node, LOOPBACK)).isPresent();
        assertThat(lookup(node, PEER)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a@", "@h2", "a@h2@h2", "a b@h2", "@"})
    void fullName_thatNoNodeHas_isNotFound(String name) {
        assertThat(lookup(name, LOOPBACK)).isEmpty();
    }

    @Test
    void staticPort_unknownShortName_isTheFallback() {
        EpmdDirectory withRules =
                directory(
                        List.of(
                                new StaticPort(Glob.parse("db*"), 8100),
                                new StaticPort(Glob.parse("*@h1"), 8200)));
        mesh.map("db1@h1", "127.0.0.1", 8001);

        assertThat(port(withRules, "db1")).hasValue(8001);
        assertThat(port(withRules, "db2")).hasValue(8100);
        assertThat(port(withRules, "other")).hasValue(8200);
        assertThat(port(withRules, "no name")).isEmpty();
        assertThat(port(directory, "db2")).isEmpty();
    }

    @Test
    void stop_isPassedOn() {
        directory.stopRequested();

        assertThat(heard).containsExactly("stop");
    }

    private EpmdDirectory directory(List<StaticPort> rules) {
        PeerAddresses peers = new PeerAddresses(() -> mesh.table(1));
        Resolver resolver =
                Resolvers.withoutRelay(
                        rules,
                        new ThisHost(
                                nodes::entry,
                                nodes::find,
                                _ -> Optional.empty(),
                                OwnAddresses::contains,
                                _ -> true,
                                peers::contains));
        return new EpmdDirectory(
                resolver,
                FakeMesh.following(mesh),
                new NameWaits(nodes, _ -> {}, _ -> Duration.ZERO),
                () -> heard.add("stop"));
    }

    private Optional<PortInfo> lookup(String name, InetAddress remote) {
        return directory.lookup(new NodeName(name), remote, LOOPBACK);
    }

    private static Optional<Integer> port(EpmdDirectory directory, String name) {
        return directory.lookup(new NodeName(name), NON_MEMBER, LOOPBACK).map(PortInfo::port);
    }
}
