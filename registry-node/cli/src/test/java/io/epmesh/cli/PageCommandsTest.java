package io.epmesh.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that tests run every command in the pages' code blocks. `manual-sections.txt` lists the
/// sections with prompts, which `chaos-tests` runs as written. `commands-run-elsewhere.txt` names
/// the tests of the other commands.
final class PageCommandsTest {
    private static final Path ROOT = Manual.ROOT;
    private static final Path LIST =
            ROOT.resolve("registry-node/cli/src/test/resources/commands-run-elsewhere.txt");
    private static final Path SECTIONS =
            ROOT.resolve("chaos-tests/src/test/resources/manual-sections.txt");

    /// Run by `epmesh_recipes_SUITE`.
    private static final String RUN_ELSEWHERE = "erlang-client.md";

    private static final Pattern PROMPT = Pattern.compile("(?m)^ *h\\d\\$ ");
    private static final Pattern SECTION = Pattern.compile("(?m)^## ");

    private static final Pattern COMMAND =
            Pattern.compile(
                    "([A-Z_]+=\\S+ )*(sudo )?([./]*bin/\\w+|\\(?umask|cat|ch(grp|mod|own)|apt|docker|"
                            + "dpkg|ejabberdctl|elixir|epmd|epmesh|erl|erl_call|head|iex|kill|"
                            + "helm|install|kubectl|man|mix|echo|printf|rabbitmq\\S+|rebar3|"
                            + "scp|ssh|systemctl)( .*|$)");

    @Test
    void everySectionWithPrompts_isListed() throws IOException {
        List<List<String>> listed = rows(SECTIONS).map(row -> row.subList(1, 3)).toList();
        List<String> missing = new ArrayList<>();
        for (Path page : pages()) {
            String name = ROOT.relativize(page).toString();
            String text = Files.readString(page);
            if (listed.contains(List.of(name, "*"))) {
                continue;
            }
            SECTION.splitAsStream(text)
                    .filter(section -> PROMPT.matcher(section).find())
                    .map(section -> section.lines().findFirst().orElse(""))
                    .filter(heading -> !listed.contains(List.of(name, heading)))
                    .forEach(heading -> missing.add(name + ": " + heading));
        }
        assertThat(missing).as("sections that %s lacks", SECTIONS).isEmpty();
    }

    @Test
    void everyOtherCommand_isListed_andNoOther() throws IOException {
        List<String> shown = new ArrayList<>();
        for (Path page : pages()) {
            Manual.blocks(Files.readString(page))
                    .lines()
                    .map(line -> line.replaceFirst("\\s+#.*", "").strip())
                    .filter(line -> COMMAND.matcher(line).matches())
                    .forEach(shown::add);
        }
        assertThat(shown).isNotEmpty();
        assertThat(rows(LIST).map(row -> row.getFirst()).toList())
                .containsExactlyInAnyOrderElementsOf(shown.stream().distinct().toList());
    }

    @Test
    void whatRunsThem_isThere() throws IOException {
        for (List<String> row : rows(LIST).toList()) {
            assertThat(row).as("%s", row).hasSize(3);
            assertThat(Files.readString(ROOT.resolve(row.get(1))))
                    .as("%s", row)
                    .contains(row.get(2));
        }
    }

    /// `packaging/test/compose` runs that file.
    @Test
    void linesForAnImage_areThoseOfTheComposeExample() throws IOException {
        var block =
                Pattern.compile("```yaml\n([^`]+)```")
                        .matcher(Files.readString(ROOT.resolve("docs/containers.md")));
        assertThat(block.find()).as("a block of YAML").isTrue();
        assertThat(ROOT.resolve("examples/compose/compose.yaml"))
                .content()
                .contains(block.group(1));
    }

    private static Stream<List<String>> rows(Path list) throws IOException {
        return Files.readString(list)
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> List.of(line.split("\t+", -1)));
    }

    private static List<Path> pages() throws IOException {
        return Manual.pages().stream().filter(page -> !page.endsWith(RUN_ELSEWHERE)).toList();
    }
}
