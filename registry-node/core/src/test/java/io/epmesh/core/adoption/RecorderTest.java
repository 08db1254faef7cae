package io.epmesh.core.adoption;

import static io.epmesh.base.Polling.await;
import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.system.ListeningSockets;
import io.epmesh.core.local.Nodes;
import io.epmesh.core.local.SelfDescription;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.gossip.journal.Journal;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class RecorderTest {
    private static final SelfDescription A = new SelfDescription("a", "h", 77);

    @TempDir private Path directory;

    private RegistrationLog log() throws IOException {
        return RegistrationLog.open(directory.resolve("log"), "boot");
    }

    private Recorder recorder() throws IOException {
        return new Recorder(
                log(),
                bug -> {
                    throw new AssertionError(bug);
                },
                _ -> HANG);
    }

    private List<SavedNode> written() throws IOException {
        try (RegistrationLog log = log()) {
            return log.nodes();
        }
    }

    private static Registration registration(long id, String name, int port, String source) {
        return new Registration(
                id,
                new NodeName(name),
                PortInfo.ofErlangNode(port),
                100 + id,
                Instant.ofEpochMilli(id),
                InetAddress.ofLiteral(source));
    }

    @Test
    void registered_isWrittenWithItsSocketInOrder() throws Exception {
        try (ListeningNode node = ListeningNode.silent()) {
            Registration b = registration(1, "b", node.port(), "127.0.0.1");
            Registration a = registration(2, "a", node.port(), "127.0.0.1");
            try (Recorder recorder = recorder()) {
                recorder.put(Nodes.held(b));
                recorder.put(Nodes.held(a));
            }
            assertThat(written())
                    .containsExactly(
                            SavedNode.of(Nodes.held(b)).withSocket(socket(node)),
                            SavedNode.of(Nodes.held(a)).withSocket(socket(node)));
        }
    }

    private static OptionalLong socket(ListeningNode node) {
        return ListeningSockets.read(Set.of(node.port())).orElseThrow().soleInodeAt(node.port());
    }

    @Test
    void put_remoteNode_isSavedWithoutALocalSocket() throws Exception {
        try (ListeningNode node = ListeningNode.silent()) {
            Registration far = registration(1, "a", node.port(), "192.0.2.1");
            try (Recorder recorder = recorder()) {
                recorder.put(Nodes.held(far));
            }
            assertThat(written()).containsExactly(SavedNode.of(Nodes.held(far)));
        }
    }

    @Test
    void undecidedNode_doesNotGetTheSocketThatIsAtItsPortNow() throws Exception {
        try (ListeningNode other = ListeningNode.silent()) {
            try (Recorder recorder = recorder()) {
                recorder.put(other.remembered().undecided(false));
            }

            assertThat(written()).containsExactly(other.remembered());
        }
    }

    @Test
    void unregistered_isForgotten() throws Exception {
        Registration a = registration(1, "a", 0, "127.0.0.1");
        try (Recorder recorder = recorder()) {
            recorder.put(Nodes.held(a));
        }
        assertThat(written()).hasSize(1);
        try (Recorder recorder = recorder()) {
            recorder.remove(a.name());
        }
        assertThat(written()).isEmpty();
    }

    @Test
    void unregistered_beforeItWasWritten_stillRaisesTheCreationFloor() throws Exception {
        try (Recorder recorder = recorder()) {
            for (int id = 1; id <= 1_000; id++) {
                Registration node = registration(id, "a", 0, "127.0.0.1");
                recorder.put(Nodes.held(node));
                recorder.remove(node.name());
            }
        }
        try (RegistrationLog log = log()) {
            assertThat(log.creationFloor()).isEqualTo(1_100);
        }
    }

    @Test
    void unregistered_isWrittenWhileThePeerRuns() throws Exception {
        Registration a = registration(1, "a", 0, "127.0.0.1");
        try (Recorder recorder = recorder()) {
            recorder.put(Nodes.held(a));
        }
        try (Recorder recorder = recorder()) {
            long before = Files.size(directory.resolve("log"));
            recorder.remove(a.name());
            await("it is written").until(() -> Files.size(directory.resolve("log")) != before);
        }
        assertThat(written()).isEmpty();
    }

    /// After a restart, a node in a container can be identified only by its saved name and
    /// creation. The peer may be killed after any record, so each record must have them.
    @Test
    void registered_withAKnownDescription_isNeverWrittenWithoutIt() throws Exception {
        Registration a = registration(1, "a", 0, "192.0.2.1");
        try (Recorder recorder = recorder()) {
            recorder.put(Nodes.named(a, "h", Optional.of(77L)));
        }
        assertThat(records())
                .filteredOn(LogRecord.Held.class::isInstance)
                .containsExactly(
                        new LogRecord.Held(SavedNode.of(Nodes.held(a)).withDescription(A)));
    }

    private List<LogRecord> records() throws IOException {
        Journal.Opened opened = Journal.open(directory.resolve("log"));
        opened.journal().close();
        return opened.records().stream().map(it -> LogCodec.decode(it).orElseThrow()).toList();
    }
}
