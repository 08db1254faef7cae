package io.epmesh.epmd.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.epmd.nodes.NodeEvent;
import io.epmesh.epmd.nodes.RecordingOwner;
import io.epmesh.epmd.protocol.EpmdRequest.Alive2;
import io.epmesh.epmd.protocol.Extra;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// An Erlang client that registered over plain EPMD, because its peer was slow, must be able to
/// move the registration to its session. Otherwise its relayed connections would not survive a
/// restart of the peer.
class ResumeSecretTest {
    private static final String SECRET = "0123456789abcdef".repeat(2);
    private static final Alive2 A = new Alive2(new NodeName("a"), PortInfo.ofErlangNode(1));

    private final EmbeddedFrontend server = new EmbeddedFrontend();

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void claim_withSecret_skipsQueueAndTakesOverWithoutUnregistering() {
        Registration plain = register("epmesh-resume:" + SECRET);
        assertThat(plain.info().extra()).isEqualTo(Extra.NONE);
        List<RecordingOwner> claimants =
                List.of(claim(Optional.empty()), claim(Optional.of("0".repeat(32))));

        RecordingOwner session = claim(Optional.of(SECRET));
        Registration successor = session.granted.getFirst();

        assertThat(server.registry.table().active()).containsExactly(successor);
        assertThat(successor.id()).isEqualTo(plain.id());
        assertThat(successor.since()).isEqualTo(plain.since());
        assertThat(server.directory.events).hasSize(2).allMatch(it -> it.startsWith("registered"));
        assertThat(claimants).allMatch(it -> it.granted.isEmpty());
        claimants.forEach(it -> server.registry.handle(new NodeEvent.Left(A.name(), it)));
        server.registry.handle(new NodeEvent.Left(A.name(), session));
    }

    @Test
    void claim_ofAnOrdinaryNodesName_waits() {
        register("");
        RecordingOwner claimant = claim(Optional.of(""));

        assertThat(claimant.granted).isEmpty();
        server.registry.handle(new NodeEvent.Left(A.name(), claimant));
    }

    private Registration register(String extra) {
        byte[] request =
                ByteBuffer.allocate(16 + extra.length())
                        .putShort((short) (14 + extra.length()))
                        .put(HexFormat.of().parseHex("7800014d0000060005000161"))
                        .putShort((short) extra.length())
                        .put(extra.getBytes(StandardCharsets.UTF_8))
                        .array();
        server.send(0, request, 0, request.length);
        return server.registry.table().active().getFirst();
    }

    private RecordingOwner claim(Optional<String> secret) {
        RecordingOwner owner = new RecordingOwner();
        owner.resume = secret;
        server.registry.claim(A, InetAddress.getLoopbackAddress(), owner);
        return owner;
    }
}
