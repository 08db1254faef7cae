package io.epmesh.gossip.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.base.ManualIoThread;
import io.epmesh.base.Waits;
import io.epmesh.base.threads.IoThread;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.jgroups.BlackHole;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A port tells a slow peer from an unreachable one, and does not dial a slow one again.
class SlowPeerTest {
    private static final long MESH = Hello.mesh("test");
    private static final PeerId OTHER = new PeerId(2, 2);
    private static final byte[] FRAME = {'p'};

    private final PortEvents events = new PortEvents();
    private final ManualIoThread loop = new ManualIoThread();
    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        loop.stop(Waits.HANG);
    }

    @Test
    void peer_whoseKernelAcknowledges_isNotUnreachable() throws Exception {
        assumeTrue(Epoll.isAvailable(), "needs the TCP figures of Linux");
        GossipPort port = port(Optional.empty());
        ServerSocket frozen = server();
        port.send(at(frozen), FRAME);
        Socket socket = accept(frozen, OTHER);
        socket.getInputStream().skipNBytes(Hello.LENGTH);
        speak(socket);
        port.send(at(frozen), FRAME);
        readFrames(socket, 2);
        advanceMillis(600);

        port.send(at(frozen), FRAME);

        readFrames(socket, 1);
        assertThat(events.obstacles).containsExactly("connecting");
        assertThat(events.counters.dials()).isOne();
    }

    @Test
    void peer_whoseWindowIsClosed_isNotUnreachable() throws Exception {
        assertClosedWindowIsNoObstacle(port(Optional.empty()), 6);
    }

    /// The port must switch off the kernel's timeout of 3 s in time, and the test must outlast it.
    @Tag("timing")
    @Test
    void peer_whoseWindowIsClosed_keepsItsConnection() throws Exception {
        assertClosedWindowIsNoObstacle(
                port(Optional.empty(), new IoThread("gossip-io"), GossipPort.UNACKNOWLEDGED), 45);
    }

    private void assertClosedWindowIsNoObstacle(GossipPort port, int rounds) throws Exception {
        assumeTrue(Epoll.isAvailable(), "needs the TCP figures of Linux");
        ServerSocket frozen = server();
        port.send(at(frozen), FRAME);
        Socket socket = accept(frozen, OTHER);
        speak(socket);
        assertThat(events.nextObstacle()).isEqualTo("connecting");
        byte[] bulk = new byte[Backlog.BULK_BYTES];

        for (int i = 0; i < 100; i++) {
            port.send(at(frozen), bulk);
        }

        for (int i = 0; i < rounds; i++) {
            advanceMillis(500);
            port.send(at(frozen), FRAME);
            assertThat(events.obstacles.poll(100, TimeUnit.MILLISECONDS)).isNull();
        }
        socket.getInputStream().skipNBytes(100L * bulk.length);
        assertThat(events.counters.dials()).isOne();
    }

    @Test
    void peer_inASlowHandshake_isStillConnecting(@TempDir Path directory) throws Exception {
        MeshKey.create(directory.resolve("key"));
        GossipPort port = port(Optional.of(MeshKey.read(directory.resolve("key"))));
        ServerSocket busy = server();
        port.send(at(busy), FRAME);
        awaitHandshake(busy);
        advanceMillis(600);

        port.send(at(busy), FRAME);

        assertThat(List.of(events.nextObstacle(), events.nextObstacle()))
                .containsOnly("connecting");
        assertThat(events.counters.dials()).isOne();
    }

    /// When many hosts start together, most handshakes take more than 5 s. Aborting and repeating
    /// them would add to the load.
    @Test
    void seed_inAVerySlowHandshake_isReportedButNotGivenUp(@TempDir Path directory)
            throws Exception {
        MeshKey.create(directory.resolve("key"));
        GossipPort port = port(Optional.of(MeshKey.read(directory.resolve("key"))));
        ServerSocket busy = server();
        port.explore(at(busy).listens(), FRAME);
        awaitHandshake(busy);
        advanceMillis(6_000);
        assertThat(events.failures).isEmpty();

        port.explore(at(busy).listens(), FRAME);

        advanceMillis(0);
        assertThat(events.failures).containsExactly(DialFailure.SILENCE);
        assertThat(events.counters.dials()).isOne();
    }

    @Test
    void host_thatDoesNotAnswerTheDial_isUnreachableBeforeThatTimesOut() throws Exception {
        GossipPort port = port(Optional.empty());
        try (BlackHole hole = new BlackHole()) {
            Destination to = new Destination(OTHER, 1, hole.address());
            port.send(to, FRAME);
            assertThat(events.nextObstacle()).isEqualTo("connecting");
            advanceMillis(500);

            port.send(to, FRAME);

            assertThat(events.nextObstacle()).isEqualTo("unreachable");
            assertThat(events.counters.droppedFrames()).isZero();
            assertThat(events.counters.dials()).isOne();
        }
    }

    @Test
    void peer_whoseAddressAnotherHasTaken_isUnreachable() throws Exception {
        GossipPort port = port(Optional.empty());
        ServerSocket successor = server();
        port.send(at(successor), FRAME);
        speak(accept(successor, new PeerId(3, 3)));
        assertThat(events.nextObstacle()).isEqualTo("connecting");

        port.send(at(successor), FRAME);

        assertThat(events.nextObstacle()).isEqualTo("unreachable");
    }

    /// When many peers start together, their seeds are busy, and redialling every two seconds would
    /// add to the load.
    @Test
    void seed_thatHasNotAnsweredYet_isNotDialledAgain() throws Exception {
        assumeTrue(Epoll.isAvailable(), "needs the TCP figures of Linux");
        GossipPort port = port(Optional.empty());
        ServerSocket seed = server();
        port.explore(at(seed).listens(), FRAME);
        Socket socket = accept(seed, OTHER);
        assertThat(events.answers.poll(Waits.HANG_MILLIS, TimeUnit.MILLISECONDS)).isNotNull();
        advanceMillis(2_200);

        port.explore(at(seed).listens(), FRAME);

        socket.getInputStream().skipNBytes(Hello.LENGTH);
        readFrames(socket, 2);
        assertThat(events.counters.dials()).isOne();
    }

    @Test
    void dials_ofManyAddressesAtOnce_shareOneBudget() throws Exception {
        GossipPort port = port(Optional.empty());
        List<ServerSocket> servers = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            servers.add(server());
        }

        servers.forEach(server -> port.send(at(server), FRAME));

        for (int i = 0; i < servers.size(); i++) {
            assertThat(events.nextObstacle()).isEqualTo("connecting");
        }
        assertThat(events.counters.deferredDials()).isPositive();
        assertThat(events.counters.dials()).isEqualTo(200 - events.counters.deferredDials());
    }

    private GossipPort port(Optional<MeshKey> key) throws IOException {
        return port(key, loop, Waits.HANG);
    }

    private GossipPort port(Optional<MeshKey> key, IoThread thread, Duration unacknowledged)
            throws IOException {
        var any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        Hello hello = new Hello(MESH, new PeerId(1, 1), 1);
        GossipPort port =
                new GossipPort(hello, any, key, events.counters, events, thread, unacknowledged);
        opened.add(port);
        return port;
    }

    private ServerSocket server() throws IOException {
        ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        server.setSoTimeout(Waits.HANG_MILLIS);
        opened.add(server);
        return server;
    }

    /// Takes the next connection, and sends the hello of a peer.
    private Socket accept(ServerSocket server, PeerId peer) throws IOException {
        Socket socket = server.accept();
        opened.add(socket);
        socket.setSoTimeout(Waits.HANG_MILLIS);
        ByteBuf hello = Unpooled.buffer();
        new Hello(MESH, peer, 1).encode(hello);
        socket.getOutputStream().write(ByteBufUtil.getBytes(hello));
        return socket;
    }

    /// Takes the next connection, and reads the first byte of its TLS handshake.
    private void awaitHandshake(ServerSocket server) throws IOException {
        Socket socket = server.accept();
        opened.add(socket);
        socket.setSoTimeout(Waits.HANG_MILLIS);
        socket.getInputStream().skipNBytes(1);
    }

    /// Returns when the port has read the peer's hello, since it reads this frame after that.
    private void speak(Socket socket) throws Exception {
        socket.getOutputStream().write(new byte[] {0, 0, 0, 1, 'a'});
        assertThat(events.next()).isEqualTo("received a");
    }

    private static void readFrames(Socket socket, int count) throws IOException {
        socket.getInputStream().skipNBytes(count * (long) (Integer.BYTES + FRAME.length));
    }

    private void advanceMillis(long millis) {
        loop.advance(Duration.ofMillis(millis));
    }

    private static Destination at(ServerSocket server) {
        return new Destination(OTHER, 1, (InetSocketAddress) server.getLocalSocketAddress());
    }
}
