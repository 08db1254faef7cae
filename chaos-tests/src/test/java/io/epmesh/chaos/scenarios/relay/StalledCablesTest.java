package io.epmesh.chaos.scenarios.relay;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.EpmdClient;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.MeshSession;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.RawCable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Relayed connections (cables) whose receivers do not read must not exhaust the peer's memory. If
/// each buffered 64 KiB, this peer would have none left for commands. The cables enter through a
/// relay listener, a forwarded port and a TLS trunk from another peer.
final class StalledCablesTest {
    private static final int CABLES = Integer.getInteger("epmesh.stalled.cables", 1_000);
    private static final String HEAP = System.getProperty("epmesh.stalled.heap", "40m");

    /// Fits into the kernel's buffers on the way to the peer, but not into those after it.
    private static final int SENT_BYTES = 96 << 10;

    private static final int HEALTHY_BYTES = 1 << 20;
    private static final int PORT = 5001;

    private final List<AutoCloseable> open = new ArrayList<>();
    private final List<RawCable> stalled = new ArrayList<>();
    private Hosts hosts;
    private Host host;
    private Process peer;
    private ServerSocket node;

    @BeforeEach
    void start() throws Exception {
        hosts = Hosts.start(2);
        host = hosts.host(1);
        host.run("sh", "-c", "echo 4096 8192 8192 >/proc/sys/net/ipv4/tcp_wmem").orFail();
        Path key = host.directory().resolve("mesh.pem");
        host.epmesh("keys", "new", key.toString()).orFail();
        Peer other = Peer.withKey(hosts.host(2), key, hosts.all());
        String[] start =
                Peer.commandLine(
                        "start",
                        "--relay=all",
                        "--key-file=" + key,
                        "--join=h2",
                        "--data-dir=" + host.directory().resolve("data"));
        ProcessBuilder builder = Peer.withApp(host.process(start)).redirectErrorStream(true);
        builder.environment().merge("EPMESH_JAVA_OPTIONS", " -Xmx" + HEAP, String::concat);
        peer = builder.redirectOutput(host.directory().resolve("log").toFile()).start();
        eventually().untilAsserted(() -> host.api("peers"));
        node = host.call(StalledCablesTest::listening);
        open.add(node);
        open.add(host.call(() -> EpmdClient.register("b", PORT)).socket());
        other.awaitEpmd();
        eventually()
                .untilAsserted(() ->
                        assertThat(hosts.host(2).epmdOf("127.0.0.1").lookup("b@h1")).isPresent());
        for (int i = 0; i < CABLES; i++) {
            stalled.add(i % 2 == 0 ? fromListener() : forwardedTo(hosts.host(i % 10 == 9 ? 2 : 1)));
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
        if (hosts != null) {
            hosts.keepLogs("StalledCablesTest");
            hosts.close();
        }
    }

    @Test
    void cables_whoseReceiversStall_waitWithoutLoss_andOthersGoOn() throws Exception {
        String before = resident();
        for (RawCable cable : stalled) {
            cable.source().getOutputStream().write(new byte[SENT_BYTES]);
        }

        assertPeerServesOthers();
        System.out.printf("%d cables, idle: %s; stalled: %s%n", CABLES, before, resident());
        for (RawCable cable : stalled) {
            assertThat(cable.target().getInputStream().readNBytes(SENT_BYTES).length)
                    .isEqualTo(SENT_BYTES);
        }
    }

    /// Unread data from a closed sender must stay in the kernel's buffers, not move to the peer's
    /// memory.
    @Test
    void cables_whoseSendersCloseWhileStalled_leaveRoomForOthers() throws Exception {
        for (RawCable cable : stalled) {
            cable.source().getOutputStream().write(new byte[SENT_BYTES]);
            cable.source().close();
        }

        assertPeerServesOthers();
        for (RawCable cable : stalled) {
            assertThat(cable.target().getInputStream().readAllBytes().length).isEqualTo(SENT_BYTES);
        }
        assertThat(host.get("/metrics")).contains("epmesh_cable_resets_total{limit=\"memory\"} 0");
    }

    private void assertPeerServesOthers() throws Exception {
        assertCarries(fromListener());
        assertCarries(forwardedTo(hosts.host(2)));
        assertThat(host.epmesh("names").orFail().out()).contains("b@h1");
        assertThat(host.directory().resolve("log")).content().doesNotContain("OutOfMemory");
    }

    private static void assertCarries(RawCable healthy) throws Exception {
        FutureTask<Integer> received =
                new FutureTask<>(
                        () -> healthy.target().getInputStream().readNBytes(HEALTHY_BYTES).length);
        Thread.startVirtualThread(received);
        healthy.source().getOutputStream().write(new byte[HEALTHY_BYTES]);
        assertThat(received.get()).isEqualTo(HEALTHY_BYTES);
    }

    private static ServerSocket listening() throws IOException {
        ServerSocket socket = new ServerSocket();
        socket.setReceiveBufferSize(4_096);
        socket.bind(new InetSocketAddress(PORT));
        return socket;
    }

    private RawCable fromListener() throws IOException {
        return join(
                host.call(() ->
                        RawCable.dial("127.0.0.1", EpmdClient.lookup("127.0.0.1", "b").port())));
    }

    private RawCable forwardedTo(Host gateway) throws IOException {
        return join(gateway.call(() -> MeshSession.open().connect("b@h1")));
    }

    private RawCable join(Socket source) throws IOException {
        source.setSendBufferSize(2 * SENT_BYTES);
        RawCable cable = RawCable.join(source, node);
        open.add(cable);
        return cable;
    }

    private String resident() throws IOException {
        return Files.readAllLines(Path.of("/proc/" + peer.pid() + "/status")).stream()
                .filter(line -> line.startsWith("VmRSS"))
                .findFirst()
                .orElseThrow();
    }
}
