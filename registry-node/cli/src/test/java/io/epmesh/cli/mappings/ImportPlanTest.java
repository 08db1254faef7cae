package io.epmesh.cli.mappings;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.cli.mappings.ImportPlan.Action;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.MappingValue;
import io.epmesh.names.PeerEntry;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Imports into a mesh in which h2 has moved from 10.0.0.2 to 10.0.0.22.
class ImportPlanTest {
    private static final PeerEntry H2 =
            new PeerEntry(
                    "2".repeat(32),
                    List.of("h2"),
                    PeerEntry.State.UP,
                    List.of("10.0.0.22"),
                    4369,
                    "10.0.0.22:4370",
                    "1",
                    1,
                    0,
                    Optional.empty(),
                    true,
                    0,
                    List.of(),
                    List.of());

    @Test
    void nameOfAPeer_isItsAddress_withoutTheResolver() throws IOException {
        assertThat(plan("a@web h2:1\nb@h2 2\nc@localhost 3", List.of()).rows(Action.ADDED))
                .extracting(it -> it.request().address().orElseThrow())
                .containsExactly("10.0.0.22", "10.0.0.22", "127.0.0.1");
    }

    @Test
    void backupWithOldAddress_leavesUpdatedMappingUnchanged() throws IOException {
        MappingEntry followed =
                new MappingEntry(
                        FullName.parse("a@web"),
                        new MappingValue(Optional.of("h2"), 1, false, false),
                        "10.0.0.22",
                        Optional.of("h2"),
                        Instant.EPOCH,
                        List.of(),
                        new MappingTarget("10.0.0.22", Optional.empty()));
        String backup =
                """
                [{"node": "a@web", "given": "h2", "address": "10.0.0.2", "port": 1}]
                """;

        assertThat(plan(backup, List.of(followed)).rows(Action.UNCHANGED)).hasSize(1);
    }

    private static ImportPlan plan(String file, List<MappingEntry> mappings) throws IOException {
        return new ImportPlan(MappingFile.parse(file).rows(), List.of(H2), mappings);
    }
}
