package io.epmesh.cli.mappings;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.report.Staleness;
import io.epmesh.cli.terminal.Invocation;
import io.epmesh.core.mesh.FakeMesh;
import io.epmesh.core.session.SessionServer;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.MappingValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The requests that an import sends.
class ImportWriterTest {
    private final FakeMesh mesh = new FakeMesh();
    @AutoClose private final SessionServer server = new SessionServer(mesh, List.of());

    @TempDir private Path directory;

    @Test
    void manyMappings_areSentInFullBatches() throws IOException {
        imported(lines(5_000)).exits(0);

        assertThat(mesh.writes).hasSize(5_000).doesNotHaveDuplicates();
        assertThat(mesh.batches).hasSizeBetween(3, 6);
    }

    @Test
    void removals_comeAfterTheAdditions() throws IOException {
        imported(lines(3_000), "--prune", "*").exits(0);

        assertThat(mesh.batches.getLast().removals()).containsExactly(FullName.parse("b@h2"));
    }

    @Test
    void refusedBatch_namesTheLine_andStops() throws IOException {
        mesh.result = CompletableFuture.completedFuture(new WriteOutcome.Refused("full"));

        assertThat(imported(lines(3_000)).exits(1).err())
                .contains("line 1: refused: full", "after 0 of 3000");
        assertThat(mesh.batches).hasSize(2);
        assertThat(mesh.batches.getLast().additions()).hasSize(1);
    }

    @Test
    void unchangedRow_whileAHostIsDown_isWrittenAgainButCountsAsUnchanged() throws IOException {
        mesh.mappings =
                List.of(
                        new MappingEntry(
                                FullName.parse("n1@db"),
                                new MappingValue(Optional.of("192.0.2.1"), 1, false, false),
                                "192.0.2.1",
                                Optional.of("h1"),
                                Instant.EPOCH,
                                List.of(),
                                new MappingTarget("192.0.2.1", Optional.empty())));
        assertThat(imported(lines(1)).exits(0).out())
                .startsWith("0 added, 0 replaced, 1 unchanged");
        assertThat(mesh.writes).isEmpty();

        mesh.caughtUp =
                CompletableFuture.completedFuture(Optional.of(new Staleness(true, List.of("h2"))));
        assertThat(imported(lines(1), "--dry-run").exits(0).out())
                .startsWith("0 added, 0 replaced, 1 unchanged");
        assertThat(imported(lines(1)).exits(0).out())
                .startsWith("0 added, 0 replaced, 1 unchanged");
        assertThat(mesh.writes).containsExactly("add n1@db 192.0.2.1 1");
    }

    @Test
    void moreThanTheMeshHolds_isRefusedBeforeAnyWrite() throws IOException {
        assertThat(imported(lines(Limits.MAPPINGS + 1), "--prune", "*").exits(1).err())
                .contains("has more than 100000 mappings");
        assertThat(imported(lines(Limits.MAPPINGS)).exits(1).err())
                .contains("would have 100001 mappings");
        assertThat(mesh.writes).isEmpty();
    }

    @Test
    void manyErrors_onlyAScreenOfThemIsReadAndShown() throws IOException {
        String text = "a@b 1\n" + "c@d port\n".repeat(1_000);

        assertThat(MappingFile.parse(text).errors()).hasSize(MappingFile.MAX_ERRORS + 1);
        assertThat(imported(text).exits(2).err())
                .hasLineCount(MappingFile.MAX_ERRORS + 1)
                .contains("more errors follow");
    }

    @Test
    void tooManyLines_areRefusedUnread() throws IOException {
        assertThat(imported("a@b 1\n".repeat(1_000_000)).exits(2).err())
                .contains(":400001: too many lines")
                .hasLineCount(2);
    }

    private static String lines(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(i -> "n%d@db 192.0.2.1:1".formatted(i))
                .collect(Collectors.joining("\n"));
    }

    private Invocation imported(String text, String... options) throws IOException {
        Path file = Files.writeString(directory.resolve("list"), text);
        List<String> words = new ArrayList<>(List.of("mappings", "import", file.toString()));
        words.addAll(List.of(options));
        return Invocation.at(server.port(), words.toArray(String[]::new));
    }
}
