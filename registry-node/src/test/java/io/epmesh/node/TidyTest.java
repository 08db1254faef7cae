package io.epmesh.node;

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

/// Checks the source tree for what no compiler checks, after TigerBeetle's `tidy.zig`.
final class TidyTest {
    private static final String DECISIONS = "docs/internals/decisions";
    private static final int MOST_LINES = 500;
    private static final int MOST_COLUMNS = 100;
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Set<String> NOT_OURS = Set.of("target", "_build", ".git", "results");

    /// Words that praise instead of informing.
    private static final List<String> HYPE =
            List.of(
                    "blazing",
                    "seamless",
                    "effortless",
                    "robust",
                    "powerful",
                    "cutting-edge",
                    "next-generation",
                    "world-class",
                    "enterprise-grade",
                    "production-ready",
                    "battle-tested",
                    "revolutionary",
                    "lightning",
                    "simply",
                    "leverage");

    /// `[text](target)`, even across lines; images too.
    private static final Pattern LINK = Pattern.compile("\\[[^\\]]*\\]\\(([^)\\s]+)\\)");

    /// A link with an anchor, `[text](page.md#anchor)` or `[text](#anchor)`.
    private static final Pattern ANCHOR =
            Pattern.compile("\\[[^\\]]*\\]\\(([^)\\s:#]*)#([^)\\s]+)\\)");

    private static final Pattern FENCED = Pattern.compile("(?ms)^```.*?^```$");

    private static final Pattern CODE = Pattern.compile("`[^`\n]+`");

    /// A name of two words or more, as most classes have.
    private static final Pattern CLASS_NAME =
            Pattern.compile("(?<![\\w@.-])[A-Z][a-z]+(?:[A-Z][a-z0-9]*)+\\b");

    private static final Pattern TYPE =
            Pattern.compile("\\b(?:class|record|interface|enum) ([A-Z]\\w+)");

    private static final Pattern TEXT_BLOCK = Pattern.compile("\"\"\"\n.*?\"\"\"", Pattern.DOTALL);

    private static final Pattern LITERAL = Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*\"[,;)]*");

    /// Git and Docker ignore such directories, so a package with that name would be missing.
    @Test
    void source_isInNoDirectoryThatIsNamedLikeOutput() throws IOException {
        try (Stream<Path> sources = Files.list(ROOT).map(module -> module.resolve("src"))) {
            for (Path source : sources.filter(Files::isDirectory).toList()) {
                try (Stream<Path> files = Files.walk(source)) {
                    assertThat(files.map(source::relativize).filter(TidyTest::isGenerated))
                            .isEmpty();
                }
            }
        }
    }

    @Test
    void javaClass_isShortEnoughToRead() throws IOException {
        assertClean(
                ".java",
                text ->
                        text.lines().count() > MOST_LINES
                                ? List.of(text.lines().count() + " lines")
                                : List.of());
    }

    @Test
    void javaLine_fitsTheScreen() throws IOException {
        assertClean(".java", text -> lines(TidyTest::isTooLong).apply(withoutTextBlocks(text)));
    }

    @Test
    void javaCode_leavesNothingForLater() throws IOException {
        // Split so that this file does not match itself.
        Pattern later = Pattern.compile("\\b(TO" + "DO|FIX" + "ME|XX" + "X)\\b");
        assertClean(".java", lines(line -> later.matcher(line).find()));
    }

    /// Finding out whether tests catch them takes minutes, and is left to `bin/mutants`.
    @Tag("integration")
    @Test
    void patches_apply() throws Exception {
        List<Path> patches;
        try (Stream<Path> files = Files.walk(ROOT.resolve("simulator/mutants"))) {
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

    @Test
    void javaCode_neverSleeps() throws IOException {
        Pattern sleep = Pattern.compile("Thread\\s*\\.\\s*sle" + "ep\\b");
        assertClean(".java", lines(line -> sleep.matcher(line).find()));
    }

    /// Only helpers may pause, between two checks of a condition.
    @Test
    void test_neverPausesByOtherMeans() throws IOException {
        Pattern pause =
                Pattern.compile("park" + "Nanos\\(|S\\.sle" + "ep\\(|throughout\\(.*-> \\{\\}");
        assertClean("Test.java", lines(line -> pause.matcher(line).find()));
    }

    @Test
    void readme_tellsInsteadOfPraising() throws IOException {
        String readme = Files.readString(ROOT.resolve("README.md")).toLowerCase(Locale.ROOT);

        assertThat(HYPE).noneMatch(readme::contains);
    }

    @Test
    void relativeLinks_leadSomewhere() throws IOException {
        List<String> dead = new ArrayList<>();
        int seen = 0;
        for (Path page : files(".md")) {
            for (Path target : links(page)) {
                seen++;
                if (!Files.exists(target)) {
                    dead.add(ROOT.relativize(page) + " -> " + target);
                }
            }
        }
        assertThat(seen).as("links").isPositive();
        assertThat(dead).isEmpty();
    }

    @Test
    void anchorsOfLinks_areHeadings() throws IOException {
        List<String> dead = new ArrayList<>();
        int seen = 0;
        for (Path page : files(".md")) {
            Matcher link = ANCHOR.matcher(withoutBlocks(Files.readString(page)));
            while (link.find()) {
                seen++;
                Path target = page.resolveSibling(link.group(1)).normalize();
                Path there = link.group(1).isEmpty() ? page : target;
                if (!anchors(there).contains(link.group(2))) {
                    dead.add(ROOT.relativize(page) + " -> " + link.group());
                }
            }
        }
        assertThat(seen).as("anchors").isPositive();
        assertThat(dead).isEmpty();
    }

    /// The anchors that GitHub makes from a page's headings.
    private static Set<String> anchors(Path page) throws IOException {
        return withoutBlocks(Files.readString(page))
                .lines()
                .filter(line -> line.matches("#{1,6} .*"))
                .map(line -> line.replaceFirst("#+ ", "").toLowerCase(Locale.ROOT))
                .map(heading -> heading.replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-'))
                .collect(Collectors.toSet());
    }

    private static String withoutBlocks(String page) {
        return FENCED.matcher(page).replaceAll("");
    }

    /// The index of the internal pages is docs/internals/architecture.md.
    @Test
    void everyPage_isInAnIndex() throws IOException {
        Path index = ROOT.resolve("docs/README.md");
        assertThat(links(ROOT.resolve("README.md"))).contains(index);
        List<Path> linked = new ArrayList<>(List.of(index));
        linked.addAll(links(index));
        linked.addAll(links(ROOT.resolve("docs/internals/architecture.md")));
        List<Path> pages;
        try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            pages =
                    docs.filter(page -> page.toString().endsWith(".md"))
                            .filter(page -> !page.startsWith(ROOT.resolve(DECISIONS)))
                            .toList();
        }

        assertThat(pages).isNotEmpty();
        assertThat(linked).containsAll(pages);
    }

    @Test
    void developersPages_nameClassesThatExist() throws IOException {
        Set<String> types = new HashSet<>(Set.of("EventExecutor")); // Netty's
        for (Path file : files(".java")) {
            TYPE.matcher(Files.readString(file)).results().forEach(it -> types.add(it.group(1)));
        }
        List<String> unknown = new ArrayList<>();
        for (Path page : files(".md")) {
            if (ROOT.resolve("docs/internals").equals(page.getParent())) {
                CODE.matcher(Files.readString(page))
                        .results()
                        .flatMap(code -> CLASS_NAME.matcher(code.group()).results())
                        .map(MatchResult::group)
                        .filter(name -> !types.contains(name))
                        .forEach(name -> unknown.add(ROOT.relativize(page) + ": " + name));
            }
        }
        assertThat(unknown).isEmpty();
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
        return line.codePointCount(0, line.length()) > MOST_COLUMNS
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
        List<String> found = new ArrayList<>();
        List<Path> files = files(suffix);
        for (Path file : files) {
            for (String line : check.apply(Files.readString(file))) {
                found.add(ROOT.relativize(file) + ": " + line);
            }
        }
        assertThat(files).hasSizeGreaterThan(10);
        assertThat(found).isEmpty();
    }

    private static List<Path> files(String suffix) throws IOException {
        try (Stream<Path> all = Files.walk(ROOT)) {
            return all.filter(file -> file.toString().endsWith(suffix))
                    .filter(file -> !isGenerated(ROOT.relativize(file)))
                    .sorted()
                    .toList();
        }
    }

    private static boolean isGenerated(Path file) {
        for (Path part : file) {
            if (NOT_OURS.contains(part.toString())) {
                return true;
            }
        }
        return false;
    }

    /// The targets of a page's relative links, without their anchors.
    private static List<Path> links(Path page) throws IOException {
        Path directory = page.resolveSibling("");
        List<Path> targets = new ArrayList<>();
        Matcher link = LINK.matcher(Files.readString(page));
        while (link.find()) {
            String target = link.group(1).replaceFirst("#.*", "");
            if (!target.isEmpty() && !target.matches("[a-z]+:.*")) {
                targets.add(directory.resolve(target).normalize());
            }
        }
        return targets;
    }
}
