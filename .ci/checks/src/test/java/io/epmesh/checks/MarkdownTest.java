package io.epmesh.checks;

import static io.epmesh.checks.SourceTree.ROOT;
import static io.epmesh.checks.SourceTree.files;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks the links, class names and line lengths of the Markdown pages.
final class MarkdownTest {
    private static final String DECISIONS = "docs/internals/decisions";
    private static final int MAX_COLUMNS = 120;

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

    /// Tables and code blocks may be wider.
    @Test
    void prose_isWrapped() throws IOException {
        List<String> tooLong = new ArrayList<>();
        for (Path page : files(".md")) {
            withoutBlocks(Files.readString(page))
                    .lines()
                    .filter(line -> line.length() > MAX_COLUMNS && !line.matches("( *\\|| {4}).*"))
                    .forEach(line -> tooLong.add(ROOT.relativize(page) + ": " + line));
        }
        assertThat(tooLong).isEmpty();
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
