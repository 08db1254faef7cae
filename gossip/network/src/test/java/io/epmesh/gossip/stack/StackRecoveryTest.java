package io.epmesh.gossip.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.TestPorts;
import io.epmesh.base.Waits;
import io.epmesh.gossip.transport.MeshKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jgroups.protocols.FILE_PING;
import org.jgroups.protocols.JDBC_PING2;
import org.jgroups.protocols.PingData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests stack files whose discovery source is unavailable, starts late, or lists no other peer.
@Tag("integration")
class StackRecoveryTest {
    @TempDir Path directory;
    private final List<StackPeer> started = new ArrayList<>();

    @BeforeEach
    void createKey() throws IOException {
        MeshKey.create(directory.resolve("key"));
    }

    @AfterEach
    void stop() {
        started.forEach(StackPeer::close);
    }

    @Test
    void share_isEmptyAtARestart_rememberedPeerIsMet() throws IOException {
        StackPeer first = start(list("share"));
        remember(first);

        awaitContact(start(list("empty")), first);
    }

    @Test
    void share_cannotBeOpenedAtARestart_rememberedPeerIsMet_andTheShareIsUsedLater()
            throws IOException {
        StackPeer first = start(list("share"));
        remember(first);
        Path obstacle = Files.createFile(directory.resolve("mount"));

        StackPeer second = start(list("mount/share"));
        awaitContact(second, first);
        second.awaitProblem("FILE_PING cannot create");

        Files.delete(obstacle);
        Waits.await()
                .until(
                        second.network::report,
                        it ->
                                it.problems().isEmpty()
                                        && it.stack()
                                                .filter(stack ->
                                                        stack.protocols().contains("FILE_PING"))
                                                .isPresent());
    }

    @Test
    void source_namesOnlyThisPeer_itHasJoined() throws IOException {
        StackPeer waiting =
                start(
                        "<TCPPING initial_hosts=\"127.0.0.1[PORT],127.0.0.1[%d]\" port_range=\"0\"/>"
                                .formatted(TestPorts.reserve()));
        waiting.awaitView(1);
        StackPeer listed = start(list("share"));
        StackPeer named = start("<TCPPING initial_hosts=\"127.0.0.1[PORT]\"/>");

        Waits.await().until(listed.network::mayStartAlone);
        Waits.await().until(named.network::mayStartAlone);
        assertThat(waiting.network.mayStartAlone()).isFalse();
    }

    @Test
    void database_comesUpAfterThePeer_getsItsTable() throws IOException {
        StackPeer peer =
                start(
                        "<%s id=\"900\" connection_driver=\"java.lang.Object\" location=\"%s\"/>"
                                .formatted(Database.class.getName(), directory.resolve("up")));
        peer.awaitView(1);
        assertThat(peer.network.mayStartAlone()).isFalse();

        Files.createFile(directory.resolve("up"));
        Waits.await().until(peer.network::mayStartAlone);
    }

    @Test
    void plugin_failsToStart_itsClientIsClosed() throws IOException {
        start("<%s/>".formatted(Bucket.class.getName())).awaitProblem("no bucket");

        assertThat(Client.CLOSED).hasPositiveValue();
    }

    /// A database in memory, which is up once the file `location` exists.
    public static final class Database extends JDBC_PING2 {
        private volatile boolean hasTable;
        private volatile List<PingData> rows = List.of();

        @Override
        protected void createSchema() {
            hasTable = Files.exists(Path.of(location));
        }

        @Override
        protected void writeToDB(PingData row, String cluster) {
            rows = hasTable ? List.of(row) : List.of();
        }

        @Override
        protected List<PingData> readFromDB(String cluster) {
            return rows;
        }

        @Override
        protected Connection getConnection() throws SQLException {
            throw new SQLException("no server");
        }
    }

    /// Fails as `aws.S3_PING` does while its server is down.
    public static final class Bucket extends FILE_PING {
        final Client client = new Client();

        @Override
        public void init() throws IOException {
            throw new IOException("no bucket");
        }
    }

    static final class Client implements AutoCloseable {
        static final AtomicInteger CLOSED = new AtomicInteger();

        @Override
        public void close() {
            CLOSED.incrementAndGet();
        }
    }

    private static void awaitContact(StackPeer from, StackPeer to) {
        Waits.await()
                .until(() -> {
                    from.network.sendToUnoccupied(new byte[1]);
                    to.network.send(from.id, new byte[1]);
                    return from.received.get() > 0;
                });
    }

    /// Writes the address of `peer` into the file of remembered peers, which the next started peer
    /// reads.
    private void remember(StackPeer peer) throws IOException {
        peer.awaitView(1);
        Files.writeString(directory.resolve("peers"), "127.0.0.1:" + peer.id.low());
    }

    private String list(String location) {
        return "<FILE_PING location=\"%s\"/>".formatted(directory.resolve(location));
    }

    private StackPeer start(String discovery) throws IOException {
        int port = TestPorts.reserve();
        Path file =
                Files.writeString(
                        directory.resolve(port + ".xml"),
                        """
                        <config><TCP/>%s<MERGE3/><pbcast.NAKACK2/><UNICAST3/><pbcast.STABLE/>
                        <pbcast.GMS join_timeout="200ms"/></config>
                        """
                                .formatted(discovery.replace("PORT", "" + port)));
        started.add(
                new StackPeer(
                        new StackSettings(file.toString(), Optional.empty(), false, Set.of()),
                        Optional.of(directory.resolve("key")),
                        Optional.of(directory.resolve("peers")),
                        port));
        return started.getLast();
    }
}
