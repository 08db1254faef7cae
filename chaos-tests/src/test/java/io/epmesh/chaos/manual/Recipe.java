package io.epmesh.chaos.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A page of the documentation, or a section of it, parsed into executable steps. In code blocks,
/// `h1$ …` is a shell command on a host, and `a> …` or `(a@h1)1> …` is an expression in a node's
/// shell. The lines below a command are its expected output: a line `...` skips any number of
/// lines, and `…` matches any text within a line. A block that begins with `# NAME` is a file.
///
/// @param steps the steps in the order of the page
public record Recipe(List<Step> steps) {
    private static final Pattern SECTION = Pattern.compile("(?m)^## ");
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```\\w*\n(.*?)^```$");
    private static final Pattern COMMAND =
            Pattern.compile("\\(?(\\w+)(?:@\\w+\\)\\d+)?([$>]) (.+)");

    /// What a step does.
    public enum Kind {
        COMMAND,
        EXPRESSION,
        FILE
    }

    /// One line of a page to run, or one file to write.
    ///
    /// @param where host, short name of a node, or name of a file
    /// @param text of command, expression or file
    /// @param shown parts of the expected output, each of consecutive lines
    public record Step(Kind kind, String where, String text, List<List<String>> shown) {
        @Override
        public String toString() {
            return switch (kind) {
                case COMMAND -> where + "$ " + text;
                case EXPRESSION -> where + "> " + text;
                case FILE -> "# " + where;
            };
        }
    }

    /// Reads a page.
    ///
    /// @param page path below the root of the source tree
    static Recipe read(String page) throws IOException {
        return parse(Files.readString(Peer.ROOT.resolve(Path.of(page))));
    }

    /// Reads a section.
    ///
    /// @param page path below the root of the source tree
    /// @param heading of the section, without its level
    static Recipe read(String page, String heading) throws IOException {
        String text = Files.readString(Peer.ROOT.resolve(Path.of(page)));
        String section =
                SECTION.splitAsStream(text)
                        .filter(each -> each.startsWith(heading + "\n"))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError(page + " has no ## " + heading));
        return parse(section);
    }

    /// Returns `text`, after checking that a page has it.
    ///
    /// @param page path below the root of the source tree
    public static String quote(String page, String text) {
        assertThat(Peer.ROOT.resolve(page)).content().contains(text);
        return text;
    }

    /// Parses the code blocks of a Markdown text.
    public static Recipe parse(String text) {
        List<Step> steps = new ArrayList<>();
        Matcher blocks = BLOCK.matcher(text);
        while (blocks.find()) {
            String block = blocks.group(1);
            if (block.startsWith("# ")) {
                String name = block.lines().findFirst().orElseThrow().substring(2);
                steps.add(new Step(Kind.FILE, name, block, List.of()));
            } else if (COMMAND.matcher(block.lines().findFirst().orElse("")).matches()) {
                steps.addAll(steps(block));
            }
        }
        return new Recipe(List.copyOf(steps));
    }

    private static List<Step> steps(String block) {
        List<Step> steps = new ArrayList<>();
        for (String line : block.lines().filter(each -> !each.isBlank()).toList()) {
            Matcher command = COMMAND.matcher(line);
            if (command.matches()) {
                Kind kind = command.group(2).equals("$") ? Kind.COMMAND : Kind.EXPRESSION;
                steps.add(new Step(kind, command.group(1), command.group(3), new ArrayList<>()));
            } else {
                List<List<String>> shown = steps.getLast().shown();
                if (shown.isEmpty() || line.equals("...")) {
                    shown.add(new ArrayList<>());
                }
                if (!line.equals("...")) {
                    shown.getLast().add(line.strip());
                }
            }
        }
        return steps;
    }

    /// The whole file with this name.
    public String file(String name) {
        return steps.stream()
                .filter(each -> each.kind() == Kind.FILE && each.where().equals(name))
                .map(Step::text)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no block # " + name));
    }
}
