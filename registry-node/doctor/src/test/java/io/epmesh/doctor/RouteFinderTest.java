package io.epmesh.doctor;

import static io.epmesh.doctor.inspection.FakeInspector.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.Samples;
import io.epmesh.doctor.NodeRoute.Encryption;
import io.epmesh.doctor.inspection.FakeInspector;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.handshake.Cookie;
import io.epmesh.epmd.handshake.CookieResult;
import io.epmesh.epmd.handshake.HandshakeResult;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The route to `a@h1`, whose entry in the mesh is 10.0.0.1:40001.
class RouteFinderTest {
    private static final int EPMD = 4369;
    private static final InetSocketAddress OWN = at("10.0.0.1", 40001);
    private static final InetSocketAddress ORDINARY = at("10.9.0.1", 5001);
    private static final InetSocketAddress RELAY = at("10.0.0.1", 5002);

    private final FakeInspector system = new FakeInspector();
    private Optional<Cookie> cookie = Optional.empty();

    RouteFinderTest() {
        system.hosts.put("10.0.0.1", OWN.getAddress());
    }

    @Test
    void find_bothRoutesWork_prefersThatOfAnOrdinaryNode() {
        system.hosts.put("h1", ORDINARY.getAddress());
        epmdLeadsTo(ORDINARY);
        system.handshakes.put(ORDINARY, identified("a", "h1"));
        system.handshakes.put(OWN, identified("a", "h1"));

        assertThat(find(Samples.LIVE))
                .isEqualTo(new NodeRoute.Found(ORDINARY, true, Encryption.NONE));
    }

    @Test
    void find_hostDoesNotResolve_takesTheEntry() {
        system.handshakes.put(OWN, identified("a", "h1"));

        assertThat(find(Samples.LIVE)).isEqualTo(new NodeRoute.Found(OWN, false, Encryption.NONE));
    }

    @Test
    void find_ownPortIsClosed_takesTheRelayThatTheEpmdNames() {
        epmdLeadsTo(RELAY);
        system.handshakes.put(RELAY, identified("a", "h1"));

        assertThat(find(Samples.LIVE))
                .isEqualTo(new NodeRoute.Found(RELAY, false, Encryption.NONE));
    }

    @Test
    void find_tlsNodeWithAnAllowList_isNotTakenForClearText() {
        system.handshakes.put(OWN, new HandshakeResult.NotAllowed(true));

        assertThat(find(Samples.LIVE))
                .isEqualTo(new NodeRoute.Found(OWN, false, Encryption.MESH_TLS));
    }

    @Test
    void find_tlsOfAnotherAuthority_saysSo() {
        system.handshakes.put(OWN, new HandshakeResult.Encrypted());

        assertThat(find(Samples.LIVE))
                .isEqualTo(new NodeRoute.Found(OWN, false, Encryption.OTHER_TLS));
    }

    @Test
    void find_anotherNodeAnswers_namesIt() {
        system.handshakes.put(OWN, identified("z", "h1"));

        assertThat(find(Samples.LIVE))
                .isEqualTo(new NodeRoute.Missing("z@h1 answers instead of a@h1"));
    }

    @Test
    void find_cookieIsRejected_isMissing(@TempDir Path directory) throws IOException {
        cookie = Optional.of(Cookie.read(Files.writeString(directory.resolve("cookie"), "secret")));
        system.handshakes.put(OWN, identified("a", "h1"));
        system.cookieResult = CookieResult.REJECTED;

        assertThat(find(Samples.LIVE)).isEqualTo(new NodeRoute.Missing("a@h1 has another cookie"));
    }

    /// A C node may accept only one connection, so it is not even dialled.
    @Test
    void find_nonBeamNode_hasNoRoute() {
        system.hosts.put("2001:db8::2", at("2001:db8::2", 8002).getAddress());
        system.handshakes.put(at("2001:db8::2", 8002), identified("b", "h2"));

        assertThat(find(Samples.MAPPED))
                .isEqualTo(new NodeRoute.Missing("b@h2 is not the BEAM, so it has no shell"));
    }

    @Test
    void find_nothingAnswers_tellsAKnownNodeFromAnUnknownOne() {
        assertThat(find(Samples.LIVE)).isEqualTo(new NodeRoute.Missing("a@h1 does not answer"));
        assertThat(find(Samples.LIVE.node(), Optional.empty()))
                .isEqualTo(new NodeRoute.Missing("node a@h1 not found"));
    }

    @Test
    void find_silentNodeThatOnlyEpmdKnows_doesNotAnswer() {
        system.hosts.put("h1", ORDINARY.getAddress());
        epmdLeadsTo(ORDINARY);

        assertThat(find(Samples.LIVE.node(), Optional.empty()))
                .isEqualTo(new NodeRoute.Missing("a@h1 does not answer"));
    }

    @Test
    void find_outsideTheMesh_tellsASilentEpmdFromAnUnknownNode() {
        system.hosts.put("h1", ORDINARY.getAddress());
        assertThat(find(Samples.LIVE.node(), Optional.empty()))
                .isEqualTo(new NodeRoute.Missing("no epmd answers on the host of a@h1"));

        system.ports.put(at("10.9.0.1", EPMD), new EpmdResult.NotFound());
        assertThat(find(Samples.LIVE.node(), Optional.empty()))
                .isEqualTo(new NodeRoute.Missing("node a@h1 not found"));
    }

    private NodeRoute find(NodeEntry entry) {
        return find(entry.node(), Optional.of(entry));
    }

    private NodeRoute find(FullName node, Optional<NodeEntry> entry) {
        return new RouteFinder(new RouteProber(node, entry, system), cookie).find();
    }

    private void epmdLeadsTo(InetSocketAddress node) {
        system.ports.put(
                new InetSocketAddress(node.getAddress(), EPMD),
                new EpmdResult.Found(new NodeName("a"), PortInfo.ofErlangNode(node.getPort())));
    }

    private static HandshakeResult identified(String name, String host) {
        return new HandshakeResult.Identified(
                name + "@" + host, OptionalLong.of(1), Optional.empty());
    }
}
