package io.epmesh.cli;

import static org.junit.jupiter.api.Assertions.fail;

import io.epmesh.base.Checkout;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timing;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The pages for users, and the program that they describe.
final class Manual {
    static final Path ROOT = Checkout.ROOT;
    static final int COLUMNS = 120;

    private Manual() {}

    static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(ROOT.resolve("README.md")));
        for (String directory : List.of("docs", "docs/reference", "examples")) {
            try (Stream<Path> files = Files.list(ROOT.resolve(directory))) {
                files.filter(file -> file.toString().endsWith(".md")).sorted().forEach(pages::add);
            }
        }
        return pages;
    }

    /// The text of a page's code blocks, fenced or indented.
    static String blocks(String text) {
        StringBuilder blocks = new StringBuilder();
        boolean isFenced = false;
        for (String line : text.split("\n", -1)) {
            if (line.startsWith("```")) {
                isFenced = !isFenced;
            } else if (isFenced || line.startsWith("    ")) {
                blocks.append(line.strip()).append('\n');
            }
        }
        return blocks.toString();
    }

    static Epmesh program() {
        PrintStream nowhere = new PrintStream(new ByteArrayOutputStream(), true);
        Terminal terminal = new Terminal(nowhere, nowhere, Map.of(), Timing.REAL);
        return new Epmesh(terminal, _ -> fail("nothing is started"));
    }
}
