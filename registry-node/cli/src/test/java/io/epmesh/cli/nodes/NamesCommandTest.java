package io.epmesh.cli.nodes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.FakeRelayMesh;
import io.epmesh.api.Samples;
import io.epmesh.cli.Epmesh;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timings;
import io.epmesh.core.session.SessionServer;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NamesCommandTest {
    @ParameterizedTest
    @ValueSource(strings = {"names", "lookup app@3f2a"})
    void nodeInAContainer_isShownWithItsHost(String command) {
        NodeEntry live = Samples.LIVE;
        FakeRelayMesh mesh = new FakeRelayMesh();
        mesh.names =
                List.of(
                        live,
                        new NodeEntry(
                                FullName.parse("app@3f2a"),
                                live.hostIs(),
                                "172.17.0.2",
                                live.port(),
                                live.type(),
                                live.source(),
                                live.state(),
                                live.peer(),
                                live.creation(),
                                live.since(),
                                live.protocol(),
                                live.rank()));
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, UTF_8);

        try (SessionServer peer = new SessionServer(mesh, List.of())) {
            Terminal terminal =
                    new Terminal(
                            out,
                            out,
                            Map.of("EPMESH_EPMD_PORT", "" + peer.port()),
                            Timings.LONG_TIMEOUTS);
            assertThat(Epmesh.run(terminal, _ -> 1, command.split(" "))).isZero();
        }

        assertThat(printed.toString(UTF_8).lines().filter(it -> it.endsWith("  on h1")))
                .singleElement()
                .asString()
                .startsWith("app@3f2a");
    }
}
