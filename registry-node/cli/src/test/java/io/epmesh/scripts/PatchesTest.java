package io.epmesh.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Checkout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that the patches of the mutants and of the next version still apply, and tests the
/// program that applies them. `bin/mutants` checks that the tests catch each mutant, which takes
/// minutes.
@Tag("integration")
final class PatchesTest {
    private static final Path ROOT = Checkout.ROOT;
    private static final String SOURCE =
            """
            class A {
                /// Calls open(1, 2) and gone().
                void first() { if (ready) { reopen(1, 2); } close(); log("//"); open(1, // one
                        /* two */ 2); }
                void second() { close(); flush(); }
            }
            """;

    @TempDir Path from;
    @TempDir Path to;

    private record Result(int exitCode, String errors) {}

    @Test
    void patches_apply() throws Exception {
        List<Path> patches;
        try (Stream<Path> files = Files.walk(ROOT.resolve("chaos-tests/simulator/mutants"))) {
            patches =
                    new ArrayList<>(files.filter(it -> it.toString().endsWith(".patch")).toList());
        }
        assertThat(patches).isNotEmpty();
        patches.add(ROOT.resolve("chaos-tests/src/test/next/wire.patch"));

        Result result = apply(ROOT, patches);

        assertThat(result.exitCode()).as(result.errors()).isZero();
    }

    @Test
    void patch_amongCommentsAndSimilarCode_replacesOnlyItsCode() throws Exception {
        Files.writeString(from.resolve("A.java"), SOURCE);
        String changes = "- open(1, 2)\n+ open(3)\n\nfile: A.java\nin: void first\n- close();\n";

        Result result = apply(from, List.of(patch("two", changes)));

        assertThat(result.exitCode()).as(result.errors()).isZero();
        assertThat(Files.readString(to.resolve("A.java")))
                .isEqualToIgnoringWhitespace(
                        """
                        class A {
                            /// Calls open(1, 2) and gone().
                            void first() { if (ready) { reopen(1, 2); } log("//"); open(3); }
                            void second() { close(); flush(); }
                        }
                        """);
    }

    @Test
    void patch_goneAmbiguousOrMalformed_failsAndWritesNothing() throws Exception {
        Files.writeString(from.resolve("A.java"), SOURCE);

        Result result =
                apply(
                        from,
                        List.of(
                                patch("gone", "- gone()\n"),
                                patch("moved", "in: void first\n- flush();\n"),
                                patch("twice", "- close();\n"),
                                patch("lost", "- flush();\n\nfile: B.java\n- flush();\n"),
                                patch("malformed", "- flush();\nsync();\n")));

        assertThat(result.exitCode()).isOne();
        assertThat(result.errors())
                .contains(
                        "gone: this code is not in A.java:\n gone()",
                        "moved: this code is not in A.java:\n flush();",
                        "twice: this code is in A.java more than once:\n close();",
                        "lost: no file B.java",
                        "malformed: expected the lines");
        assertThat(to).isEmptyDirectory();
    }

    private Path patch(String name, String changes) throws IOException {
        return Files.writeString(from.resolve(name), "A bug.\n\nfile: A.java\n" + changes);
    }

    private Result apply(Path tree, List<Path> patches) throws Exception {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        Path program = ROOT.resolve("bin/test-lib/Patch.java");
        Stream<Path> command = Stream.concat(Stream.of(java, program, tree, to), patches.stream());
        Process process =
                new ProcessBuilder(command.map(Path::toString).toList())
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        String errors = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), errors);
    }
}
