package io.epmesh.daemon;

import static io.epmesh.base.Polling.await;
import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.CableRequests;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.session.MeshClient;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.core.adoption.ListeningNode;
import io.epmesh.core.local.Nodes;
import io.epmesh.core.local.SelfDescription;
import io.epmesh.core.session.RegisteringClient;
import io.epmesh.epmd.client.AliveConnection;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.Scope;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Regression test: a node could not be found by its full name in the first second after it
/// registered, until its peer had probed it. Each test looks up a new node exactly once.
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FirstSecondTest {
    private final List<RunningPeer> peers = new ArrayList<>();

    /// The deadlines of both peers.
    private volatile Deadlines deadlines = _ -> HANG;

    enum Caller {
        CLIENT,
        VIA,
        HTTP,
        EPMD
    }

    @BeforeAll
    void startPeers(@TempDir Path directory) throws Exception {
        String join = "none";
        for (String host : List.of("h1", "h2")) {
            peers.add(
                    RunningPeer.start(
                            directory.resolve(host),
                            Map.of(
                                    ConfigurationKey.HOST_NAME,
                                    host,
                                    ConfigurationKey.GOSSIP_ADDRESS,
                                    "127.0.0.1",
                                    ConfigurationKey.REMOTE_ACCESS,
                                    "true",
                                    ConfigurationKey.JOIN,
                                    join),
                            usual -> deadlines.of(usual)));
            await("the gossip port is bound").until(() -> !gossipAddress().endsWith(":0"));
            join = gossipAddress();
        }
        await("the peers meet").until(() -> peers.getLast().get("/api/v1/peers").contains("h1"));
    }

    private String gossipAddress() throws Exception {
        try (MeshClient client = client(peers.getFirst())) {
            return client.peers().stream().map(PeerEntry::gossipAddress).findFirst().orElse(":0");
        }
    }

    @AfterEach
    void resetDeadlines() {
        deadlines = _ -> HANG;
    }

    @AfterAll
    void stopPeers() {
        peers.forEach(RunningPeer::close);
    }

    @ParameterizedTest
    @EnumSource
    void newNode_onTheSameHost_isFound(Caller caller) throws Exception {
        checkFound(caller, peers.getFirst(), "near" + caller, Nodes.LOOPBACK);
    }

    @ParameterizedTest
    @EnumSource
    void newNode_onAnotherHost_isFound(Caller caller) throws Exception {
        checkFound(caller, peers.getLast(), "far" + caller, Nodes.LOOPBACK);
    }

    @Tag("timing")
    @ParameterizedTest
    @EnumSource
    void newNode_withTheUsualDeadlines_isFound(Caller caller) throws Exception {
        deadlines = Deadlines.DEFAULT;
        checkFound(caller, peers.getFirst(), "soonNear" + caller, Nodes.LOOPBACK);
        checkFound(caller, peers.getLast(), "soonFar" + caller, Nodes.LOOPBACK);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void newNode_thatListensOnOneAddress_isFound() throws Exception {
        checkFound(Caller.CLIENT, peers.getFirst(), "bound", InetAddress.ofLiteral("127.0.0.9"));
    }

    @Test
    void newNode_thatNeverAnswers_isNotFound() throws Exception {
        deadlines = _ -> Duration.ofMillis(50);
        try (ListeningNode node = ListeningNode.silent();
                AliveConnection _ = register("mute", node, peers.getLast())) {
            for (RunningPeer peer : peers.reversed()) {
                assertThat(finds(Caller.CLIENT, peer, "mute@box")).isFalse();
            }
        }
    }

    private void checkFound(Caller caller, RunningPeer at, String name, InetAddress address)
            throws Exception {
        SelfDescription self = new SelfDescription(name, "box", 7);
        try (ListeningNode node = ListeningNode.at(new InetSocketAddress(address, 0), self);
                AliveConnection _ = register(name, node, at)) {
            assertThat(finds(caller, at, name + "@box")).isTrue();
        }
    }

    /// Registers a node on `h1`, and waits until `listing` has heard of it.
    private AliveConnection register(String name, ListeningNode node, RunningPeer listing)
            throws Exception {
        try (MeshClient client = client(listing)) {
            PortInfo info = PortInfo.ofErlangNode(node.address().getPort());
            EpmdResult.OfAlive result = peers.getFirst().epmd().alive(new NodeName(name), info);
            await("it is listed")
                    .until(() -> !client.names(Scope.MESH, Optional.of(name + "@*")).isEmpty());
            return ((EpmdResult.Registered) result).connection();
        }
    }

    private static boolean finds(Caller caller, RunningPeer peer, String node) throws Exception {
        return switch (caller) {
            case CLIENT -> {
                try (MeshClient client = client(peer)) {
                    yield client.lookup(node).isPresent();
                }
            }
            case VIA -> {
                try (RegisteringClient client = new RegisteringClient(peer.epmdPort())) {
                    yield CableRequests.becomesCableTo(client, node);
                }
            }
            case HTTP -> peer.get("/api/v1/nodes/" + node).contains(node);
            case EPMD -> peer.epmd().lookup(new NodeName(node)) instanceof EpmdResult.Found;
        };
    }

    private static MeshClient client(RunningPeer peer) throws Exception {
        return peer.session();
    }
}
