package io.epmesh.base;

import java.nio.file.Files;
import java.nio.file.Path;

/// Finds the project's files, whichever module's directory a test runs in.
public final class Checkout {
    /// The top of the source tree.
    public static final Path ROOT = findRoot(Path.of("").toAbsolutePath());

    private Checkout() {}

    /// {@return the absolute path of a file, given from the top of the source tree}
    public static Path file(String name) {
        return ROOT.resolve(name);
    }

    private static Path findRoot(Path start) {
        for (Path each = start; each != null; each = each.getParent()) {
            if (Files.exists(each.resolve("mvnw"))) {
                return each;
            }
        }
        throw new IllegalStateException("no directory above %s has the file mvnw".formatted(start));
    }
}
