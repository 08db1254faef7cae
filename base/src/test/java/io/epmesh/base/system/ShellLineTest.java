package io.epmesh.base.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ShellLineTest {
    /// The parts of generated names: every printable ASCII character, and text that a shell acts
    /// on.
    private static final List<String> PIECES =
            Stream.concat(
                            IntStream.range(' ', 0x7f).mapToObj(Character::toString),
                            Stream.of(
                                    "db@h2", "$(id)", "`id`", "$HOME", "{a,b}", "[a]", "'\\''",
                                    "--", "\n", "\t", "é", "節", "😀"))
                    .toList();

    /// A shell function that prints the number of its arguments, and then each of them.
    private static final String SHOW = "show() { printf '%s\\0' \"$#\" \"$@\"; }\n";

    @TempDir private Path directory;

    @Test
    void advice_plainOperands_isEnclosedInQuotes() {
        assertThat(ShellLine.advice("epmesh add-node", "db-1@h2.lan", "10.0.0.2:9001"))
                .isEqualTo("'epmesh add-node db-1@h2.lan 10.0.0.2:9001'");
    }

    @Test
    void advice_operandNeedsQuotes_isNotEnclosed() {
        assertThat(ShellLine.advice("epmesh add-node", "db$(id)@h2", "[::1]:9001"))
                .isEqualTo("epmesh add-node 'db$(id)@h2' '[::1]:9001'");
    }

    @Test
    void advice_operandLooksLikeAnOption_endsTheOptions() {
        assertThat(ShellLine.advice("epmesh remove-node", "--config=a@h2"))
                .isEqualTo("'epmesh remove-node -- --config=a@h2'");
    }

    @Tag("integration")
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void advice_generatedNames_reachTheProgramUnchanged(long seed) throws Exception {
        Random random = new Random(seed);
        StringBuilder script = new StringBuilder(SHOW);
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            String name = name(random);
            String advice = ShellLine.advice("show", name);
            script.append(advice.replaceFirst("^'(.*)'$", "$1")).append('\n');
            expected.addAll(name.startsWith("-") ? List.of("2", "--", name) : List.of("1", name));
        }

        assertThat(run(script.toString()).split("\0", -1))
                .containsExactly(
                        Stream.concat(expected.stream(), Stream.of("")).toArray(String[]::new));
    }

    private static String name(Random random) {
        return random.ints(random.nextInt(5), 0, PIECES.size())
                .mapToObj(PIECES::get)
                .collect(Collectors.joining());
    }

    /// Runs a script in a directory where unquoted patterns match the script's own file.
    private String run(String script) throws Exception {
        Files.writeString(directory.resolve("a"), script);
        Process shell =
                new ProcessBuilder("sh", "a")
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        shell.getOutputStream().close();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertThat(shell.waitFor()).as(output).isZero();
        return output;
    }
}
