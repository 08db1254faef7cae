package io.epmesh.cli.mappings;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.cli.mappings.ImportOrder.Measured;
import io.epmesh.gossip.MappingSpace;
import io.epmesh.names.FullName;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ImportOrderTest {
    private final List<Measured> changes =
            List.of(
                    put("grows", 0, 30),
                    put("shrinks", 0, -10),
                    put("new", 1, 20),
                    removal("first", 15),
                    removal("second", 15));

    ImportOrderTest() throws IOException {}

    @Test
    void removals_comeBeforeAdditionsOnlyAsFarAsTheirRoomIsNeeded() {
        assertThat(order(1, 40)).containsExactly("shrinks", "grows", "new", "first", "second");
        assertThat(order(1, 39)).containsExactly("shrinks", "first", "grows", "new", "second");
        assertThat(order(0, 40)).containsExactly("shrinks", "first", "grows", "new", "second");
        assertThat(order(1, 10)).containsExactly("shrinks", "first", "second", "grows", "new");
    }

    @Test
    void resultBeyondALimit_hasNoOrder() {
        assertThat(ImportOrder.of(changes, new MappingSpace(1, 9)))
                .isEqualTo(
                        new ImportOrder.TooLarge(
                                "the mesh's mappings would take 16777217 bytes (expected: at most"
                                        + " 16777216)"));
        assertThat(ImportOrder.of(changes, new MappingSpace(-2, 40)))
                .isEqualTo(new ImportOrder.TooLarge(ImportOrder.tooMany(100_001)));
    }

    private List<String> order(long mappings, long bytes) {
        var fits = (ImportOrder.Fits) ImportOrder.of(changes, new MappingSpace(mappings, bytes));
        return fits.changes().stream().map(it -> it.node().toString().replace("@x", "")).toList();
    }

    private static Measured put(String name, long mappings, long bytes) throws IOException {
        MappingFile.Row row = MappingFile.parse(name + "@x 192.0.2.1:1").rows().getFirst();
        return new Measured(ImportChange.of(row), new MappingSpace(mappings, bytes));
    }

    private static Measured removal(String name, long bytes) {
        return new Measured(
                ImportChange.removal(FullName.parse(name + "@x")), new MappingSpace(-1, -bytes));
    }
}
