package io.epmesh.addon.relay.proxy;

import static io.epmesh.addon.relay.proxy.Nodes.LOOPBACK;
import static io.epmesh.addon.relay.proxy.Nodes.accept;
import static io.epmesh.addon.relay.proxy.Nodes.address;
import static io.epmesh.addon.relay.proxy.Nodes.await;
import static io.epmesh.addon.relay.proxy.Nodes.connect;
import static io.epmesh.addon.relay.proxy.Nodes.get;
import static io.epmesh.addon.relay.proxy.Nodes.greeting;
import static io.epmesh.addon.relay.proxy.Nodes.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.base.TestPorts;
import io.epmesh.base.network.PortRange;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Tests which node a connection belongs to, and where its target may be.
class SourceAndTargetTest {
    private static final byte[] HELLO_OF_TLS = Nodes.clientHello();

    private final CompletableFuture<Optional<String>> found = new CompletableFuture<>();
    private final CompletableFuture<List<Integer>> asked = new CompletableFuture<>();
    private ServerSocket target;
    private Relay relay;

    @BeforeEach
    void start() throws IOException {
        target = Nodes.listening();
        relay = Relays.start(Optional.empty(), this::find);
    }

    @AfterEach
    void close() throws IOException {
        relay.close();
        target.close();
    }

    private CompletionStage<Optional<String>> find(InetSocketAddress client, InetSocketAddress to) {
        asked.complete(List.of(client.getPort(), to.getPort()));
        return found;
    }

    @Test
    void connection_withoutNodeName_waitsForSourceLookup() throws Exception {
        try (Socket source = connect(open(address(target)))) {
            send(source, HELLO_OF_TLS);
            assertThat(get(asked)).containsExactly(source.getLocalPort(), source.getPort());
            assertThat(sources()).isEmpty();
            found.complete(Optional.of("a@h1"));
            try (Socket reached = accept(target)) {
                assertThat(reached.getInputStream().readNBytes(HELLO_OF_TLS.length))
                        .isEqualTo(HELLO_OF_TLS);
                assertThat(sources()).containsExactly("a@h1");
            }
        }
    }

    @Test
    void connection_sourceNotFound_usesFallbackName() throws Exception {
        found.complete(Optional.empty());
        assertFallback();
    }

    @Test
    void sourceLookup_fails_usesFallbackName() throws Exception {
        found.completeExceptionally(new IllegalStateException("on purpose, by a test"));
        assertFallback();
    }

    private void assertFallback() throws Exception {
        try (Socket source = connect(open(address(target)))) {
            send(source, HELLO_OF_TLS);
            try (Socket _ = accept(target)) {
                assertThat(sources()).containsExactly("unknown@h1");
            }
        }
    }

    @Test
    void connection_resetDuringSourceLookup_leavesNoCable() throws Exception {
        try (Socket source = connect(open(address(target)))) {
            send(source, HELLO_OF_TLS);
            get(asked);
            source.setSoLinger(true, 0);
        }
        found.complete(Optional.of("a@h1"));
        await("nothing is left").until(() -> sources().isEmpty());
    }

    /// With epoll, a close is reported only once, even while reading is off. If the relay missed
    /// that event, the cable would never end.
    @Test
    @EnabledOnOs(OS.LINUX)
    void connection_closedDuringSourceLookup_createsNoCable() throws Exception {
        try (Socket source = connect(open(address(target)))) {
            send(source, HELLO_OF_TLS);
            get(asked);
            source.shutdownOutput();
            assertThat(source.getInputStream().read()).isEqualTo(-1);
        }
        found.complete(Optional.of("a@h1"));
        assertThat(sources()).isEmpty();
    }

    @Test
    void connection_withNodeName_skipsSourceLookup() throws Exception {
        try (Socket source = connect(open(address(target)))) {
            send(source, greeting("a@h1"));
            try (Socket _ = accept(target)) {
                assertThat(sources()).containsExactly("a@h1");
                assertThat(asked).isNotDone();
            }
        }
    }

    @Test
    void target_firstAddressRefuses_nextAddressIsTried() throws Exception {
        var closed = new InetSocketAddress(Nodes.LOOPBACK, TestPorts.reserve());
        try (Socket source = connect(open(closed, address(target)))) {
            send(source, greeting("a@h1"));
            accept(target).close();
        }
    }

    private int open(InetSocketAddress... places) throws Exception {
        ListenerSpec spec =
                new ListenerSpec(
                        LOOPBACK,
                        "b@h1",
                        new Target.Direct(List.of(places)),
                        Optional.empty(),
                        "unknown@h1",
                        PortRange.ANY,
                        Optional.empty(),
                        NotResumableReason.UNKNOWN);
        OpenResult opened = get(relay.open(spec));
        return ((OpenResult.Opened) opened).port();
    }

    private List<String> sources() throws Exception {
        return get(relay.cables()).stream().map(CableView::source).toList();
    }
}
