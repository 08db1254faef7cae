package io.epmesh.checks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Lists the project's files, without the output of builds and tests.
final class SourceTree {
    static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    static final Set<String> OUTPUT_DIRECTORIES = Set.of("target", "_build", ".git", "results");

    private SourceTree() {}

    static List<Path> files(String suffix) throws IOException {
        List<Path> found = new ArrayList<>();
        collect(ROOT, suffix, found);
        return found;
    }

    /// Never enters an output directory, because tests may be changing its files.
    private static void collect(Path directory, String suffix, List<Path> found) throws IOException {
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
