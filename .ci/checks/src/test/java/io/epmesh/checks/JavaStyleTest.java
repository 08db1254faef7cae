package io.epmesh.checks;

import static io.epmesh.checks.SourceTree.ROOT;
import static io.epmesh.checks.SourceTree.files;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The rules for Java sources that neither the compiler nor the formatter enforces.
final class JavaStyleTest {
    private static final int MAX_COLUMNS = 100;

    private static final Pattern TEXT_BLOCK = Pattern.compile("\"\"\"\n.*?\"\"\"", Pattern.DOTALL);

    private static final Pattern LITERAL = Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*\"[,;)]*");

    /// Git and Docker ignore directories such as `target`, so they would omit a package of that
    /// name.
    @Test
    void source_isInNoDirectoryThatIsNamedLikeOutput() throws IOException {
        try (Stream<Path> sources =
                SourceTree.modules().stream().map(module -> module.resolve("src"))) {
            for (Path source : sources.filter(Files::isDirectory).toList()) {
                try (Stream<Path> files = Files.walk(source)) {
                    assertThat(files.map(source::relativize).filter(SourceTree::isOutput))
                            .isEmpty();
                }
            }
        }
    }

    @Test
    void javaLine_fitsTheScreen() throws IOException {
        assertClean(
                ".java", text -> lines(JavaStyleTest::isTooLong).apply(withoutTextBlocks(text)));
    }

    @Test
    void testCode_neverSleeps() throws IOException {
        Pattern sleep = Pattern.compile("Thread\\s*\\.\\s*sle" + "ep\\b");
        List<Path> tests =
                files(".java").stream().filter(it -> it.toString().contains("/src/test/")).toList();
        assertClean(tests, lines(line -> sleep.matcher(line).find()));
    }

    /// Only helpers may pause, between two checks of a condition.
    @Test
    void test_neverPausesByOtherMeans() throws IOException {
        Pattern pause =
                Pattern.compile("park" + "Nanos\\(|S\\.sle" + "ep\\(|throughout\\(.*-> \\{\\}");
        assertClean("Test.java", lines(line -> pause.matcher(line).find()));
    }

    private static Function<String, List<String>> lines(Predicate<String> bad) {
        return text -> {
            List<String> found = new ArrayList<>();
            int number = 0;
            for (String line : text.split("\n", -1)) {
                number++;
                if (bad.test(line)) {
                    found.add(number + ": " + line.strip());
                }
            }
            return found;
        };
    }

    /// A line with only a string literal may be longer.
    private static boolean isTooLong(String line) {
        return line.codePointCount(0, line.length()) > MAX_COLUMNS
                && !LITERAL.matcher(line.strip()).matches();
    }

    /// Text blocks may be longer too. Their lines stay, but empty, to keep the line numbers.
    private static String withoutTextBlocks(String java) {
        return TEXT_BLOCK.matcher(java).replaceAll(block -> "\n".repeat(newlines(block.group())));
    }

    private static int newlines(String text) {
        return (int) text.chars().filter(c -> c == '\n').count();
    }

    private static void assertClean(String suffix, Function<String, List<String>> check)
            throws IOException {
        assertClean(files(suffix), check);
    }

    private static void assertClean(List<Path> files, Function<String, List<String>> check)
            throws IOException {
        List<String> found = new ArrayList<>();
        for (Path file : files) {
            for (String line : check.apply(Files.readString(file))) {
                found.add(ROOT.relativize(file) + ": " + line);
            }
        }
        assertThat(files).hasSizeGreaterThan(10);
        assertThat(found).isEmpty();
    }
}
