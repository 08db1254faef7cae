package io.epmesh.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.session.MappingBatch;
import io.epmesh.api.session.MappingCalls;
import io.epmesh.api.session.MeshClient;
import io.epmesh.cli.terminal.Invocation;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.MappingValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Imports into a whole peer whose mappings have reached the limit of bytes.
class FullMeshImportTest {
    private static final String ADDRESS = "192.0.2.1";

    /// A long host part keeps the number of mappings small.
    private static final String LONG_HOST = "語".repeat(250);

    @TempDir private Path directory;
    private int fillers;

    @Test
    void prune_succeedsExactlyIfItsResultFits() throws Exception {
        try (RunningPeer peer = RunningPeer.start(directory.resolve("data"), Map.of());
                MeshClient client = peer.session()) {
            imported(peer, 100, 120).exits(0);
            fill(client, 32, LONG_HOST);
            fill(client, 1, LONG_HOST);
            fill(client, 1, "x");

            assertThat(imported(peer, 110, 140, "--dry-run").exits(1).err())
                    .contains("nothing was imported", "bytes");
            assertThat(imported(peer, 110, 130).exits(0).out())
                    .isEqualTo("10 added, 0 replaced, 10 unchanged, 0 skipped, 10 removed\n");
            assertThat(client.lookup("db109@x")).isEmpty();
            assertThat(client.lookup("db129@x")).isPresent();
        }
    }

    /// Writes batches of new mappings until the peer refuses one.
    private void fill(MeshClient client, int batchSize, String host) {
        WriteOutcome outcome;
        do {
            List<MappingBatch.Change> batch = new ArrayList<>();
            for (int i = 0; i < batchSize; i++) {
                FullName node = new FullName("f" + fillers++, host);
                batch.add(
                        MappingBatch.Change.of(
                                new MappingRequest(
                                        node,
                                        new MappingValue(Optional.of(host), 1, false, false),
                                        Optional.of(ADDRESS))));
            }
            outcome = client.write(MappingCalls.BATCH, new MappingBatch(batch));
        } while (outcome instanceof WriteOutcome.Done);
        assertThat(outcome).asString().contains("new bytes");
    }

    private Invocation imported(RunningPeer peer, int from, int to, String... options)
            throws IOException {
        List<String> rows =
                IntStream.range(from, to).mapToObj(i -> "db" + i + "@x " + ADDRESS + ":1").toList();
        Path file = Files.write(directory.resolve("list"), rows);
        Stream<String> words = Stream.of("mappings", "import", "--prune", "db*@x", "" + file);
        return Invocation.at(
                peer.epmdPort(), Stream.concat(words, Stream.of(options)).toArray(String[]::new));
    }
}
