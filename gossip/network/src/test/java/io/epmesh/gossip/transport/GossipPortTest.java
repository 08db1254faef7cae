package io.epmesh.gossip.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.ManualIoThread;
import io.epmesh.base.TestPorts;
import io.epmesh.base.Waits;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a port against peers and unauthenticated clients, over real sockets on loopback and with a
/// manual clock.
class GossipPortTest {
    private static final long MESH = Hello.mesh("test");
    private static final Hello CALLER = new Hello(MESH, new PeerId(2, 2), 7);
    private static final PeerId CALLED = new PeerId(1, 1);

    private final PortEvents events = new PortEvents();
    private final ManualIoThread loop = new ManualIoThread();
    private GossipPort port;

    @BeforeEach
    void bind() throws Exception {
        port = open(new Hello(MESH, new PeerId(1, 1), 1), Optional.empty(), events, loop);
    }

    @AfterEach
    void close() {
        port.close();
    }

    @Test
    void frame_ofAnotherPort_arrives() throws Exception {
        try (GossipPort other = open(CALLER)) {
            byte[] data = "hello".getBytes(StandardCharsets.UTF_8);
            other.send(at(port.address()), data);
            assertThat(events.next()).isEqualTo("received hello");
        }
        assertThat(events.counters.droppedFrames()).isZero();
    }

    /// Parts that do not fit into the kernel's buffer must be queued, not dropped, or a state of 16
    /// MiB would never arrive.
    @Test
    void message_ofManyParts_arrivesWhole_andLetsHeartbeatsPass() throws Exception {
        byte[] part = new byte[Backlog.BULK_BYTES];
        int parts = 512;
        try (ServerSocket slow = server()) {
            var to = at((InetSocketAddress) slow.getLocalSocketAddress());
            for (int i = 0; i < parts; i++) {
                port.send(to, part);
            }
            try (Socket accepted = accept(slow)) {
                DataInputStream in = new DataInputStream(accepted.getInputStream());
                in.skipNBytes(Hello.LENGTH);
                in.skipNBytes(in.readInt()); // the first one is under way
                port.send(to, new byte[] {'b'});
                loop.advance(Duration.ZERO); // the port has taken it
                int before = 0;
                int arrived = 1;
                for (int i = 0; i < parts; i++) {
                    int length = in.readInt();
                    in.skipNBytes(length);
                    arrived += length == part.length ? 1 : 0;
                    before = length == 1 ? i : before;
                }
                assertThat(arrived).isEqualTo(parts);
                assertThat(before).as("parts ahead of a heartbeat").isLessThan(parts / 2);
            }
        }
        assertThat(events.counters.droppedFrames()).isZero();
    }

    @Test
    void caller_thatCannotBeDialled_getsFramesOnItsOwnConnection() throws Exception {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(hello(CALLER));
            assertThat(socket.getInputStream().readNBytes(Hello.LENGTH))
                    .isEqualTo(hello(new Hello(MESH, CALLED, 1)));
            port.send(new Destination(CALLER.peer(), 7, port.address()), new byte[] {'r'});
            assertThat(socket.getInputStream().readNBytes(5)).containsExactly(0, 0, 0, 1, 'r');
        }
    }

    /// With a separate limit for each connection, a few slow readers would fill the heap.
    @Test
    void bulk_forManySlowReaders_hasOneLimit_andLetsProbesPass() throws Exception {
        byte[] part = new byte[Connection.MAX_FRAME_BYTES];
        int each = Limits.MESSAGE_BYTES / part.length;
        PortEvents heard = new PortEvents();
        try (ServerSocket one = server();
                ServerSocket two = server();
                GossipPort quick = open(CALLER, Optional.empty(), heard, new ManualIoThread())) {
            for (int i = 0; i < each; i++) {
                port.send(at((InetSocketAddress) one.getLocalSocketAddress()), part);
                port.send(at((InetSocketAddress) two.getLocalSocketAddress()), part);
            }
            assertThat(events.counters.droppedFrames()).isBetween(each / 2L, (long) each);
            port.send(at(quick.address()), new byte[] {'p'});
            assertThat(heard.next()).isEqualTo("received p");
        }
    }

    @Test
    void goodbye_isAnswered_andIsNoSignOfDeath() throws Exception {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(hello(CALLER));
            socket.getOutputStream().write(new byte[4]);
            socket.getInputStream().skipNBytes(Hello.LENGTH);
            assertThat(socket.getInputStream().readAllBytes()).containsExactly(0, 0, 0, 0);
        }
        Hello next = new Hello(MESH, new PeerId(3, 3), 1);
        try (Socket socket = connect()) {
            socket.getOutputStream().write(hello(next));
        }
        assertThat(events.next()).isEqualTo("missed " + next.peer()); // and nothing about the first
    }

    /// Repeats often to provoke a race: an event loop that is shut down at the wrong moment leaves
    /// its channels open.
    @Test
    void close_incomingConnections_areClosed() throws Exception {
        for (int i = 0; i < 300; i++) {
            PortEvents heard = new PortEvents();
            GossipPort other =
                    open(
                            new Hello(MESH, new PeerId(4, 4), 1),
                            Optional.empty(),
                            heard,
                            new ManualIoThread());
            try (Socket socket =
                    new Socket(other.address().getAddress(), other.address().getPort())) {
                socket.setSoTimeout(Waits.HANG_MILLIS);
                socket.getOutputStream().write(hello(CALLER));
                socket.getOutputStream().write(new byte[] {0, 0, 0, 1, 'b'});
                assertThat(heard.next()).isEqualTo("received b");
                socket.getInputStream().skipNBytes(Hello.LENGTH);
                other.close();
                assertThat(socket.getInputStream().read()).isEqualTo(-1);
            }
        }
    }

    @Test
    void connection_closedWithoutGoodbye_isReportedAtOnce() throws Exception {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(hello(CALLER));
            socket.getOutputStream().write(new byte[] {0, 0, 0, 1, 'b'});
            assertThat(events.next()).isEqualTo("received b");
        }
        assertThat(events.next()).isEqualTo("missed " + CALLER.peer());
    }

    @Test
    void connect_refused_isReported() throws Exception {
        // Dials a port that is bound but not listening. The kernel could pick a free port as the
        // dial's source port, and the socket would connect to itself.
        try (ServerSocket other = server();
                Socket holder = new Socket()) {
            holder.connect(other.getLocalSocketAddress());
            port.send(at((InetSocketAddress) holder.getLocalSocketAddress()), new byte[] {'c'});
            assertThat(events.next()).isEqualTo("gone " + CALLED);
        }
    }

    /// A running peer may close a connection too, so a close alone must not be reported as a
    /// refusal.
    @Test
    void connection_closedByAListeningPeer_isOnlyADisconnect() throws Exception {
        try (ServerSocket other = server()) {
            InetSocketAddress address = (InetSocketAddress) other.getLocalSocketAddress();
            port.send(at(address), new byte[] {'c'});
            closeOnceOld(accept(other));
            assertThat(events.next()).isEqualTo("missed " + CALLED);
            accept(other).close(); // reopened without a frame to send
            assertThat(events.next()).isEqualTo("missed " + CALLED);
        }
    }

    @Test
    void connection_closedByAnExitingPeer_reportsRefusalAtOnce() throws Exception {
        ServerSocket other = server();
        InetSocketAddress address = (InetSocketAddress) other.getLocalSocketAddress();
        port.send(at(address), new byte[] {'c'});
        Socket accepted = accept(other);
        other.close();
        closeOnceOld(accepted);
        assertThat(events.next()).isEqualTo("missed " + CALLED);
        assertThat(events.next()).isEqualTo("gone " + CALLED);
    }

    @Test
    void connection_closedJustBeforeThePort_reportsRefusalOnSecondRedial() throws Exception {
        ServerSocket other = server();
        InetSocketAddress address = (InetSocketAddress) other.getLocalSocketAddress();
        port.send(at(address), new byte[] {'c'});
        closeOnceOld(accept(other));
        Socket reopened = accept(other);
        other.close();
        reopened.close();
        assertThat(events.next()).isEqualTo("missed " + CALLED);
        assertThat(events.next()).isEqualTo("missed " + CALLED);
        loop.advance(Duration.ofMillis(50));
        assertThat(events.next()).isEqualTo("gone " + CALLED);
    }

    /// Handshakes time out on a busy host, and an immediate retry would add to its load.
    @Test
    void connection_endedBeforeItsHandshake_isNotReopenedAtOnce(@TempDir Path directory)
            throws Exception {
        Path key = directory.resolve("mesh.key");
        MeshKey.create(key);
        ManualIoThread its = new ManualIoThread();
        try (GossipPort keyed = open(CALLER, Optional.of(MeshKey.read(key)), events, its);
                ServerSocket busy = server()) {
            InetSocketAddress address = (InetSocketAddress) busy.getLocalSocketAddress();
            keyed.send(at(address), new byte[] {'c'});
            try (Socket socket = accept(busy)) {
                socket.getInputStream().skipNBytes(1);
                its.advance(Duration.ofNanos(2 * Backoff.FIRST_NANOS));
            }
            assertThat(events.next()).isEqualTo("missed " + CALLED);
            its.advance(Duration.ofMillis(200));
            assertThat(events.counters.dials()).isOne();
        }
    }

    /// Reads the hello and a frame of one byte. Closes the socket once the connection is old enough
    /// for the port to reopen it.
    private void closeOnceOld(Socket socket) throws IOException {
        try (socket) {
            socket.getInputStream().skipNBytes(Hello.LENGTH + Integer.BYTES + 1);
            loop.advance(Duration.ofNanos(2 * Backoff.FIRST_NANOS));
        }
    }

    @Test
    void garbage_atOnce_closesTheConnection() throws Exception {
        try (Socket socket = connect()) {
            socket.getOutputStream()
                    .write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            assertEnds(socket);
        }
        assertThat(events.next()).isEqualTo("refused");
    }

    @Test
    void otherMesh_hello_closesTheConnection() throws Exception {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(hello(new Hello(Hello.mesh("other"), CALLER.peer(), 1)));
            assertEnds(socket);
        }
        assertThat(events.next()).isEqualTo("refused");
    }

    @Test
    void versions_ofAHello_decideWhoIsLetIn() throws Exception {
        Hello later = new Hello(new Hello.Versions(1, 7), MESH, CALLER.peer(), 1);
        try (Socket socket = connect()) {
            socket.getOutputStream().write(hello(later));
            socket.getOutputStream().write(new byte[] {0, 0, 0, 1, 'v'});
            assertThat(events.next()).isEqualTo("received v");
        }
        assertThat(events.next()).isEqualTo("missed " + CALLER.peer());
        Hello tooLate = new Hello(new Hello.Versions(3, 7), MESH, CALLER.peer(), 1);
        try (Warnings warnings = Warnings.of(PeerWarnings.class);
                Socket socket = connect()) {
            socket.getOutputStream().write(hello(tooLate));
            assertEnds(socket);
            assertThat(events.next()).isEqualTo("refused");
            assertThat(warnings.lines())
                    .containsExactly(
                            "gossip: 127.0.0.1 speaks versions 3..7 (expected: one of 2..2)");
        }
    }

    @Test
    void oversizeFrame_length_closesTheConnection() throws Exception {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(hello(CALLER));
            socket.getInputStream().skipNBytes(Hello.LENGTH);
            ByteBuf length = Unpooled.copyInt(Connection.MAX_FRAME_BYTES + 1);
            socket.getOutputStream().write(ByteBufUtil.getBytes(length));
            assertEnds(socket);
        }
        assertThat(events.next()).isEqualTo("refused");
    }

    /// The clock is stopped, so the peer's success cannot depend on the silent clients timing out.
    @Test
    void silentClients_anyNumber_doNotDelayAPeer() throws Exception {
        List<Socket> silent = new ArrayList<>();
        try (GossipPort other = open(CALLER)) {
            for (int i = 0; i < 4 * PendingHellos.MAX_PER_SOURCE; i++) {
                Socket socket = connect();
                silent.add(socket);
                socket.getOutputStream().write('E'); // as if a hello came byte by byte
                loop.advance(Duration.ZERO); // lets the port accept
                loop.advance(Duration.ZERO); // lets the port read
            }

            other.send(at(port.address()), new byte[] {'d'});

            assertThat(events.next()).isEqualTo("received d");
            assertEnds(silent.getFirst()); // evicted by a later connection
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    @Test
    void send_tooLong_isDroppedAndCounted() {
        byte[] data = new byte[Connection.MAX_FRAME_BYTES + 1];
        port.send(at(port.address()), data);
        assertThat(events.counters.droppedFrames()).isEqualTo(1);
    }

    private static GossipPort open(Hello hello) throws Exception {
        return open(hello, Optional.empty(), new PortEvents(), new ManualIoThread());
    }

    private static GossipPort open(
            Hello hello, Optional<MeshKey> key, PortEvents listener, ManualIoThread loop)
            throws Exception {
        var any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        GossipPort opened =
                new GossipPort(hello, any, key, listener.counters, listener, loop, Waits.HANG);
        opened.accept();
        return opened;
    }

    private static Destination at(InetSocketAddress address) {
        return new Destination(CALLED, 1, address);
    }

    private static ServerSocket server() throws IOException {
        ServerSocket server =
                new ServerSocket(TestPorts.reserve(), 5, InetAddress.getLoopbackAddress());
        server.setSoTimeout(Waits.HANG_MILLIS);
        return server;
    }

    private static Socket accept(ServerSocket server) throws IOException {
        Socket socket = server.accept();
        socket.setSoTimeout(Waits.HANG_MILLIS);
        return socket;
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(port.address().getAddress(), port.address().getPort());
        socket.setSoTimeout(Waits.HANG_MILLIS);
        return socket;
    }

    private static byte[] hello(Hello hello) {
        ByteBuf out = Unpooled.buffer();
        hello.encode(out);
        return ByteBufUtil.getBytes(out);
    }

    private static void assertEnds(Socket socket) {
        try {
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("reset");
        }
    }
}
