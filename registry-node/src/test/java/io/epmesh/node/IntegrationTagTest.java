package io.epmesh.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that a test has the tag `integration` if it starts a process, lists the host's network
/// interfaces, or needs root. It reads the sources, and follows helpers by their names: methods of
/// the same class, and classes of the same module.
final class IntegrationTagTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final String TAG = "@Tag(\"integration\")";
    private static final String NEEDS =
            "new ProcessBuilder|\\.exec\\(|NetworkInterface\\.|\"[^\"\n]*needs root";

    private static final Pattern TEST = Pattern.compile("(?m)^ +@\\w*Test(Factory)?\\b");
    private static final Pattern SET_UP = Pattern.compile("(?m)^ +@Before(Each|All)\\b");
    private static final Pattern MEMBER = Pattern.compile("\n\n(?= {4}\\S)");
    private static final Pattern METHOD = Pattern.compile("(?m)^ {4}\\w[^=(\n]* (\\w+)\\(");

    @Test
    void testThatNeedsMoreThanAJdk_hasTheTag() throws IOException {
        List<String> found = new ArrayList<>();
        for (Path module : modules()) {
            if (module.endsWith("chaos-tests")) {
                continue;
            }
            List<Path> files = sources(module);
            String needs = withHelpers(files);
            for (Path file : files) {
                if (name(file).endsWith("Test") && !name(file).equals("IntegrationTagTest")) {
                    untagged(code(file), needs).forEach(it -> found.add(name(file) + "." + it));
                }
            }
        }
        assertThat(found).as("tests that lack %s", TAG).isEmpty();
    }

    /// Failsafe looks at no other classes.
    @Test
    void classWithTests_hasANameThatEndsInTest() throws IOException {
        for (Path module : modules()) {
            for (Path file : sources(module)) {
                if (TEST.matcher(code(file)).find()) {
                    assertThat(name(file)).endsWith("Test");
                }
            }
        }
    }

    @Test
    void untagged_processInAHelper_namesOnlyItsCallersWithoutTheTag() {
        String code =
                """
                class SomeTest {

                    @Test
                    void calls() { erl(); }

                    @Tag("integration")
                    @Test
                    void tagged() { erl(); }

                    @Test
                    void plain() {}

                    void erl() { new ProcessBuilder("erl"); }
                }
                """;

        assertThat(untagged(code, NEEDS)).containsExactly("calls");
        assertThat(untagged(TAG + "\n" + code, NEEDS)).isEmpty();
    }

    /// Adds the names of the helper classes that have one of the needs.
    private static String withHelpers(List<Path> files) throws IOException {
        StringBuilder needs = new StringBuilder(NEEDS);
        Pattern direct = Pattern.compile(NEEDS);
        for (Path file : files) {
            String name = name(file);
            if (!name.endsWith("Test") && direct.matcher(code(file)).find()) {
                needs.append("|\\b").append(name).append("[.(]");
            }
        }
        return needs.toString();
    }

    /// The tests and set-up methods of a class that match `needs` and lack the tag.
    private static List<String> untagged(String code, String needs) {
        if (code.lines().anyMatch(TAG::equals)) {
            return List.of();
        }
        List<String> found = new ArrayList<>();
        Pattern pattern = Pattern.compile(needs);
        for (String member : MEMBER.split(code, -1)) {
            Matcher method = METHOD.matcher(member);
            if (member.contains(TAG) || !pattern.matcher(member).find() || !method.find()) {
                continue;
            }
            String call = "|(?<![\\w.])" + method.group(1) + "\\(";
            if (TEST.matcher(member).find() || SET_UP.matcher(member).find()) {
                found.add(method.group(1));
            } else if (!needs.contains(call)) {
                return untagged(code, needs + call);
            }
        }
        return found;
    }

    private static List<Path> modules() throws IOException {
        try (Stream<Path> all = Files.list(ROOT)) {
            List<Path> modules = all.filter(it -> Files.exists(it.resolve("src"))).toList();
            assertThat(modules).isNotEmpty();
            return modules;
        }
    }

    private static List<Path> sources(Path module) throws IOException {
        try (Stream<Path> all = Files.walk(module.resolve("src/test/java"))) {
            return all.filter(file -> file.toString().endsWith(".java")).toList();
        }
    }

    /// The source without its comment lines.
    private static String code(Path file) throws IOException {
        return Files.readString(file).replaceAll("(?m)^ *//.*\n", "");
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName()).replace(".java", "");
    }
}
