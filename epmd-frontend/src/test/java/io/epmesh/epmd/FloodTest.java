package io.epmesh.epmd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.epmd.admission.Admission;
import io.epmesh.epmd.admission.EpmdLimits;
import io.epmesh.epmd.admission.PendingConnections;
import io.epmesh.epmd.admission.RequestCounters;
import io.epmesh.epmd.registry.NodeHost;
import io.epmesh.epmd.registry.Registry;
import io.epmesh.epmd.requests.Directory;
import io.epmesh.epmd.requests.FastLookupHandler;
import io.epmesh.epmd.requests.RequestHandler;
import io.epmesh.epmd.sockets.Locality;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// All clients wait in one queue of the kernel. If the server takes longer to reject a connection
/// than a client takes to open the next, that queue grows, and lookups wait behind it. So useless
/// connections must be closed when they are accepted, before they get a pipeline.
@Timeout(120)
class FloodTest {
    private static final InetAddress HERE = InetAddress.ofLiteral("127.0.0.1");
    private static final InetAddress REMOTE_CLIENT = InetAddress.ofLiteral("198.51.100.1");
    private static final String FAR = "ip route add local 198.51.100.0/24 dev lo";

    private interface Client {
        void act(Wire wire) throws IOException;
    }

    private final RequestCounters counters = new RequestCounters();
    private final PendingConnections pending =
            new PendingConnections(Settings.unidentified(100, 1), counters, System::nanoTime);

    @BeforeAll
    static void needsEpoll() {
        assumeTrue(Epoll.isAvailable(), "skipped: needs epoll");
    }

    private EmbeddedChannel listener() {
        EmbeddedChannel listener = new EmbeddedChannel();
        Directory directory = new RecordingDirectory();
        Registry registry =
                new Registry(listener.eventLoop(), EpmdLimits.DEFAULTS, 0, NodeHost.PLAIN);
        Admission admission =
                new Admission(
                        new Locality(System::nanoTime), List.of(), Settings.AS_EPMD, counters);
        RequestHandler requests =
                new RequestHandler(registry, directory, admission, counters, Map.of(), false);
        listener.pipeline().addLast(new FastLookupHandler(admission, pending, requests, counters));
        return listener;
    }

    /// Accepts a connection after its client has acted, and returns whether it goes on to get a
    /// pipeline. Otherwise it must be closed and counted.
    private boolean getsPipeline(InetAddress source, Client client) throws IOException {
        EmbeddedChannel listener = listener();
        long counted = counters.statistics().connections();
        Socket socket = Socket.newSocketStream();
        try {
            socket.bind(new InetSocketAddress(HERE, 0));
            socket.listen(1);
            try (Wire wire = new Wire(source, HERE, socket.localAddress().getPort())) {
                client.act(wire);
                EpollSocketChannel accepted = new EpollSocketChannel(socket.accept(new byte[26]));
                if (listener.writeInbound(accepted)) {
                    accepted.fd().close();
                    return true;
                }
                assertThat(accepted.isOpen()).isFalse();
                assertThat(counters.statistics().connections()).isEqualTo(counted + 1);
                return false;
            }
        } finally {
            socket.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0002 ff00", "0000", "ffff 7a", "0001 7a", "0002 7a78 ff"})
    void violation_beforeTheAccept_getsNoPipeline(String bytes) throws IOException {
        assertThat(getsPipeline(HERE, wire -> wire.send(bytes))).isFalse();
        assertThat(counters.statistics().violations()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0b", "0bf1 78"})
    void partOfAFrame_getsAPipelineUnlessItsStreamHasEnded(String bytes) throws IOException {
        assertThat(getsPipeline(HERE, wire -> wire.send(bytes))).isTrue();
        assertThat(getsPipeline(HERE, wire -> wire.send(bytes).endOutput())).isFalse();
        assertThat(counters.statistics().violations()).isZero();
    }

    @Test
    void forbiddenCommand_beforeTheAccept_getsNoPipeline() throws IOException {
        assertThat(getsPipeline(HERE, wire -> wire.send("0003 73 ffd5"))).isFalse();
        assertThat(counters.statistics().notAllowed()).isEqualTo(1);
    }

    @Test
    void reset_beforeTheAccept_getsNoPipeline() throws IOException {
        assertThat(getsPipeline(HERE, Wire::reset)).isFalse();
    }

    @Test
    void wholeRequest_whoseStreamHasEnded_getsAPipeline() throws IOException {
        assertThat(getsPipeline(HERE, wire -> wire.send("0001 6e").endOutput())).isTrue();
    }

    @Tag("integration")
    @Test
    void remoteClient_overItsQuota_getsLookupsButNoPipeline() throws Exception {
        Namespace.run(
                FAR,
                () -> {
                    assertThat(getsPipeline(REMOTE_CLIENT, _ -> {})).isTrue();
                    assertThat(pending.enter(new EmbeddedChannel(), REMOTE_CLIENT, false))
                            .isPresent();
                    assertThat(getsPipeline(REMOTE_CLIENT, _ -> {})).isFalse();
                    assertThat(getsPipeline(REMOTE_CLIENT, wire -> wire.send("0002 7a78")))
                            .isFalse();
                    assertThat(getsPipeline(HERE, _ -> {})).isTrue();
                    assertThat(counters.statistics().turnedAway()).isEqualTo(1);
                    assertThat(counters.statistics().replies()).isEqualTo(1);
                    return null;
                });
    }
}
