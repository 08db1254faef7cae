package io.epmesh.scripts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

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

/// Checks that the patches of the mutants and of the next version still apply. `bin/mutants` checks
/// that the tests catch each mutant, which takes minutes.
final class PatchesTest {
    private static final Path ROOT = Checkout.ROOT;

    @Tag("integration")
    @Test
    void patches_apply() throws Exception {
        List<Path> patches;
        try (Stream<Path> files = Files.walk(ROOT.resolve("chaos-tests/simulator/mutants"))) {
            patches =
                    new ArrayList<>(files.filter(it -> it.toString().endsWith(".patch")).toList());
        }
        assertThat(patches).isNotEmpty();
        patches.add(ROOT.resolve("chaos-tests/src/test/next/wire.patch"));
        for (Path patch : patches) {
            Process git = git("apply", "--check", patch.toString());
            String said = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(git.waitFor()).as(said).isZero();
        }
    }

    private static Process git(String... words) {
        try {
            return new ProcessBuilder(Stream.concat(Stream.of("git"), Stream.of(words)).toList())
                    .directory(ROOT.toFile())
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            return abort("needs git: " + e.getMessage());
        }
    }
}
