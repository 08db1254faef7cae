package io.epmesh.checks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Lists the project's files, without the output of builds and tests.
final class SourceTree {
    static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    static final Set<String> OUTPUT_DIRECTORIES = Set.of("target", "_build", ".git", "results");

    private SourceTree() {}

    static List<Path> files(String suffix) throws IOException {
        List<Path> found = new ArrayList<>();
        collect(ROOT, suffix, found);
        return found;
    }

    /// The directories that have a POM.
    static List<Path> modules() throws IOException {
        return files("pom.xml").stream().map(pom -> pom.resolveSibling("")).toList();
    }

    /// Never enters an output directory, because tests may be changing its files.
    private static void collect(Path directory, String suffix, List<Path> found)
            throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.filter(it -> !isOutput(it)).sorted().toList()) {
                if (Files.isDirectory(entry)) {
                    collect(entry, suffix, found);
                } else if (entry.toString().endsWith(suffix)) {
                    found.add(entry);
                }
            }
        }
    }

    static boolean isOutput(Path path) {
        return OUTPUT_DIRECTORIES.contains(String.valueOf(path.getFileName()));
    }
}
