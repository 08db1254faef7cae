package io.epmesh.node.adoption;

import static io.epmesh.base.Waits.HANG;
import static io.epmesh.node.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.system.ListeningSockets;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.gossip.journal.Journal;
import io.epmesh.node.local.SelfDescription;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class RecorderTest {
    private static final SelfDescription A = new SelfDescription("a", "h", 77);

    @TempDir private Path directory;
    private final Map<Long, SelfDescription> description = new ConcurrentHashMap<>();

    private RegistrationLog log() throws IOException {
        return RegistrationLog.open(directory.resolve("log"), "boot");
    }

    private Recorder recorder() throws IOException {
        return recorder(_ -> HANG);
    }

    private Recorder recorder(Deadlines deadlines) throws IOException {
        return new Recorder(
                log(),
                ListeningSockets::read,
                InetAddress::isLoopbackAddress,
                registration -> Optional.ofNullable(description.get(registration.id())),
                _ -> false,
                bug -> {
                    throw new AssertionError(bug);
                },
                deadlines);
    }

    private List<RecordedNode> written() throws IOException {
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
                recorder.registered(b);
                recorder.registered(a);
            }
            assertThat(written())
                    .containsExactly(
                            RecordedNode.of(b).withSocket(socket(node)),
                            RecordedNode.of(a).withSocket(socket(node)));
        }
    }

    private static OptionalLong socket(ListeningNode node) {
        return ListeningSockets.read(Set.of(node.port())).orElseThrow().soleInodeAt(node.port());
    }

    @Test
    void registered_fromElsewhere_takesNoSocketOfThisHost() throws Exception {
        try (ListeningNode node = ListeningNode.silent()) {
            Registration far = registration(1, "a", node.port(), "192.0.2.1");
            try (Recorder recorder = recorder()) {
                recorder.registered(far);
            }
            assertThat(written()).containsExactly(RecordedNode.of(far));
        }
    }

    @Test
    void unregistered_isForgotten() throws Exception {
        Registration a = registration(1, "a", 0, "127.0.0.1");
        try (Recorder recorder = recorder()) {
            recorder.registered(a);
        }
        assertThat(written()).hasSize(1);
        try (Recorder recorder = recorder()) {
            recorder.unregistered(a);
        }
        assertThat(written()).isEmpty();
    }

    @Test
    void unregistered_isWrittenWhileThePeerRuns() throws Exception {
        Registration a = registration(1, "a", 0, "127.0.0.1");
        try (Recorder recorder = recorder()) {
            recorder.registered(a);
        }
        // Only the delay of a removal is shorter than a second.
        try (Recorder recorder = recorder(usual -> usual.toSeconds() == 0 ? usual : HANG)) {
            long before = Files.size(directory.resolve("log"));
            recorder.unregistered(a);
            await("it is written").until(() -> Files.size(directory.resolve("log")) != before);
        }
        assertThat(written()).isEmpty();
    }

    /// A peer that was killed while a node registered again once forgot the node.
    @Test
    void registeredAgain_isKnownAtEachMoment() throws Exception {
        Registration a = registration(1, "a", 0, "127.0.0.1");
        try (Recorder recorder = recorder()) {
            recorder.registered(a);
        }
        try (Recorder recorder = recorder()) {
            recorder.unregistered(a);
            recorder.registered(registration(2, "b", 0, "127.0.0.1")); // is written at once
            recorder.registered(registration(3, "a", 0, "127.0.0.1"));
        }
        assertThat(records()).noneMatch(LogRecord.Freed.class::isInstance);
        assertThat(written())
                .extracting(RecordedNode::name)
                .containsExactly(new NodeName("b"), new NodeName("a"));
    }

    /// Only its description proves a container's node, and the peer may be killed after any record.
    @Test
    void registered_withAKnownDescription_isNeverWrittenWithoutIt() throws Exception {
        Registration a = registration(1, "a", 0, "192.0.2.1");
        description.put(1L, A);
        try (Recorder recorder = recorder()) {
            recorder.registered(a);
        }
        assertThat(records())
                .filteredOn(LogRecord.Held.class::isInstance)
                .containsExactly(new LogRecord.Held(RecordedNode.of(a).withDescription(A)));
    }

    private List<LogRecord> records() throws IOException {
        Journal.Opened opened = Journal.open(directory.resolve("log"));
        opened.journal().close();
        return opened.records().stream().map(it -> LogCodec.decode(it).orElseThrow()).toList();
    }

    @Test
    void nodeIdentified_isWrittenOnceTheNodeHasSaidIt() throws Exception {
        Registration a = registration(1, "a", 0, "127.0.0.1");
        Registration b = registration(2, "b", 0, "127.0.0.1");
        try (Recorder recorder = recorder()) {
            recorder.registered(a);
            recorder.registered(b);
            description.put(1L, A);
            recorder.nodeIdentified();
        }
        assertThat(written())
                .containsExactly(RecordedNode.of(a).withDescription(A), RecordedNode.of(b));
    }

    @Test
    void begin_forgetsWhatWasNotAdopted() throws Exception {
        Registration a = registration(1, "a", 0, "127.0.0.1");
        Registration b = registration(2, "b", 0, "127.0.0.1");
        try (Recorder recorder = recorder()) {
            recorder.registered(a);
            recorder.registered(b);
        }
        description.put(7L, A);
        Registration again = registration(7, "a", 0, "127.0.0.1");
        try (Recorder recorder = recorder()) {
            recorder.begin(Map.of(again, RecordedNode.of(a)), List.of());
            recorder.nodeIdentified();
        }
        assertThat(written()).containsExactly(RecordedNode.of(a).withDescription(A));
    }

    @Test
    void begin_keepsWhatMayBeAdoptedLate_untilItIsForgotten() throws Exception {
        RecordedNode a = RecordedNode.of(registration(1, "a", 0, "127.0.0.1"));
        RecordedNode b = RecordedNode.of(registration(2, "b", 0, "127.0.0.1"));
        try (Recorder recorder = recorder()) {
            recorder.registered(registration(1, "a", 0, "127.0.0.1"));
        }
        try (Recorder recorder = recorder()) {
            recorder.begin(Map.of(), List.of(a, b)); // b is from another epmd
        }
        assertThat(written()).containsExactly(a, b);
        try (Recorder recorder = recorder()) {
            recorder.forget(b);
        }
        assertThat(written()).containsExactly(a);
    }

    @Test
    void forget_ofOneThatRegisteredAgain_leavesTheLaterOne() throws Exception {
        Registration former = registration(1, "a", 0, "127.0.0.1");
        Registration later = registration(2, "a", 0, "127.0.0.1");
        try (Recorder recorder = recorder()) {
            recorder.begin(Map.of(), List.of(RecordedNode.of(former)));
            recorder.registered(later);
            recorder.forget(RecordedNode.of(former));
        }
        assertThat(written()).containsExactly(RecordedNode.of(later));
    }

    @Test
    void adopted_late_isWrittenAgainOnceTheNodeHasSaidWhoItIs() throws Exception {
        Registration a = registration(1, "a", 0, "127.0.0.1");
        try (Recorder recorder = recorder()) {
            recorder.begin(Map.of(), List.of(RecordedNode.of(a)));
            recorder.adopted(registration(7, "a", 0, "127.0.0.1"), RecordedNode.of(a));
            description.put(7L, A);
            recorder.nodeIdentified();
        }
        assertThat(written()).containsExactly(RecordedNode.of(a).withDescription(A));
    }
}
