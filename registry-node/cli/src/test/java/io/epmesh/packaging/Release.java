package io.epmesh.packaging;

import io.epmesh.base.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/// A row of `packaging/releases.tsv`.
record Release(String version, String commit) {
    /// All releases, oldest first.
    static List<Release> all() throws IOException {
        return Files.readAllLines(Checkout.ROOT.resolve("packaging/releases.tsv")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split("\t", -1))
                .map(cells -> new Release(cells[0], cells[1]))
                .toList();
    }
}
