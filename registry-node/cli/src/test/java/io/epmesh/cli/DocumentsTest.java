package io.epmesh.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.UsageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the commands, options, keys and exit codes on the pages against the program.
class DocumentsTest {
    private static final Path ROOT = Manual.ROOT;
    private static final Path DOCS = ROOT.resolve("docs");

    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    /// A line that runs epmesh, with or without a prompt and variables.
    private static final Pattern RUN =
            Pattern.compile(
                    "(?:\\w+[$>] )?(?:sudo )?(?:[A-Z_]+=\\S+ )*(?:(?:\\./)?bin/)?epmesh( .*|$)");

    /// The rest of a shell line after the command: a comment, a pipe or a redirection.
    private static final Pattern END = Pattern.compile("\\s+#.*| &$| (&&|[|>]).*");

    private static final Pattern WORD = Pattern.compile("'([^']*)'|\"([^\"]*)\"|(\\S+)");

    private static final Epmesh PROGRAM = Manual.program();

    @TempDir private Path directory;

    @Test
    void pages_nameOnlyKeysAndVariablesThatExist() throws IOException {
        // Kubernetes sets EPMESH_SERVICE_HOST, and a recipe warns about that variable.
        Set<String> variables =
                new TreeSet<>(Set.of("EPMESH_PEER", "EPMESH_VIA", "EPMESH_SERVICE_HOST"));
        variables.addAll(
                Set.of(
                        "EPMESH_AUTO_CONNECT",
                        "EPMESH_WAIT_SECONDS",
                        "EPMESH_WAIT_NODES",
                        "EPMESH_DRAINED",
                        "EPMESH_RESUME")); // read by the Erlang client
        variables.add("EPMESH_JAVA_OPTIONS"); // read by the launcher
        variables.add("EPMESH_KEY"); // a secret, so it has no configuration key
        for (ConfigurationKey key : ConfigurationKey.values()) {
            variables.add(key.variable());
            key.alias().ifPresent(variables::add);
        }
        for (Path page : Manual.pages()) {
            String text = Files.readString(page);
            assertThat(found("\\bEPMESH_[A-Z_]+\\b", text)).as("%s", page).isSubsetOf(variables);
            assertThat(found("(?m)(?<=^#?)[a-z-]+(?= = )", Manual.blocks(text)))
                    .filteredOn(key -> key.contains("-"))
                    .as("%s", page)
                    .allMatch(key -> ConfigurationKey.of(key).isPresent());
        }
    }

    @Test
    void guide_hasEveryExitCode_andNoOther() throws IOException {
        List<List<String>> rows = rows("reference/commands.md", "Exit codes");
        assertThat(rows.stream().map(row -> Integer.parseInt(row.getFirst())))
                .containsExactly(
                        ExitCode.OK, ExitCode.NO, ExitCode.USAGE, ExitCode.NO_PEER, ExitCode.BUG);
    }

    /// Blocks must show whole commands; within a sentence a command may lack its arguments.
    @Test
    void pages_showCommandsThatTheProgramUnderstands() throws IOException {
        int seen = 0;
        List<String> wrong = new ArrayList<>();
        for (Path page : Manual.pages()) {
            String text = Files.readString(page);
            List<String> lines =
                    new ArrayList<>(Manual.blocks(text).lines().map(String::strip).toList());
            int whole = lines.size();
            CODE.matcher(text).results().map(code -> code.group(1)).forEach(lines::add);
            for (int line = 0; line < lines.size(); line++) {
                var run = RUN.matcher(lines.get(line));
                if (run.matches() && !run.group(1).contains("…")) {
                    seen++;
                    String complaint = complaint(run.group(1), line < whole);
                    if (!complaint.isEmpty()) {
                        wrong.add(
                                ROOT.relativize(page) + ": " + lines.get(line) + ": " + complaint);
                    }
                }
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(seen).isGreaterThan(40);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nmes",
                "names --mtch x",
                "cut a b --stall --reset",
                "start --relays all",
                "keys old f"
            })
    void complaint_invalidCommandLine_isNotEmpty(String line) {
        assertThat(complaint(line, true)).isNotEmpty();
    }

    @Tag("integration")
    @Test
    void manualPages_areShownWithoutWarnings() throws Exception {
        assumeTrue(!run("sh", "-c", "command -v pandoc").isEmpty(), "needs pandoc");
        String command = manualPage("epmesh.1");
        String configuration = manualPage("epmesh.conf.5");
        assertThat(command).contains("\\fBadd-node [OPTION]... NODE [HOST:]PORT\\fR");
        for (ConfigurationKey key : ConfigurationKey.values()) {
            assertThat(configuration).contains("\n\\fB" + key.key() + " = ");
        }
        assertThat(command + configuration).doesNotContain("`", "](", "Guide", "<!--");
        assumeTrue(
                run("sh", "-c", "command -v man && command -v groff").lines().count() == 2,
                "needs man, groff");
        for (String page : List.of("epmesh.1", "epmesh.conf.5")) {
            String script = "man --warnings -l \"$0\" 2>&1 >/dev/null";
            assertThat(run("sh", "-c", script, "" + directory.resolve(page))).isEmpty();
        }
    }

    private String manualPage(String name) throws IOException, InterruptedException {
        String script = "pandoc -d \"$0/pandoc.yaml\" \"$0/$1.md\" -o \"$2/$1\"";
        String sources = ROOT.resolve("packaging/man").toString();
        assertThat(run("sh", "-c", script, sources, name, "" + directory)).isEmpty();
        // Only some releases of pandoc escape hyphens. The brackets of a font look like a link's.
        String roff = Files.readString(directory.resolve(name));
        return roff.replace("\\-", "-").replaceAll("(\\\\f)\\[(\\w)]", "$1$2");
    }

    private static String run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String printed =
                new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return printed;
    }

    /// Why the program does not understand a command line; empty if it does.
    private static String complaint(String line, boolean isWhole) {
        List<String> words =
                WORD.matcher(END.matcher(line).replaceAll(""))
                        .results()
                        .map(DocumentsTest::unquoted)
                        .toList();
        if (words.isEmpty() || words.contains("--help") || words.contains("--version")) {
            return "";
        }
        Optional<Epmesh.Call> call = PROGRAM.call(words);
        if (call.isEmpty()) {
            boolean isGroup =
                    words.size() == 1
                            && PROGRAM.usages().keySet().stream()
                                    .anyMatch(name -> name.startsWith(words.getFirst() + " "));
            return isGroup && !isWhole ? "" : "no command";
        }
        try {
            call.get().command().usage().read(call.get().words());
            return "";
        } catch (UsageException e) {
            String printed = String.valueOf(e.getMessage());
            boolean isMissing = printed.startsWith("missing ") || printed.contains(": no value ");
            return isMissing && !isWhole ? "" : printed;
        }
    }

    private static String unquoted(MatchResult word) {
        return Stream.of(1, 2, 3)
                .flatMap(group -> Stream.ofNullable(word.group(group)))
                .findFirst()
                .orElse("");
    }

    private static Set<String> found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// The cells of the first table of a page's section, without its header.
    private static List<List<String>> rows(String page, String heading) throws IOException {
        String guide = Files.readString(DOCS.resolve(page));
        String section =
                Pattern.compile("(?m)^##+ ")
                        .splitAsStream(guide)
                        .filter(each -> each.startsWith(heading + "\n"))
                        .findFirst()
                        .orElseThrow();
        return section.lines()
                .dropWhile(line -> !line.startsWith("|"))
                .takeWhile(line -> line.startsWith("|"))
                .skip(2)
                .map(line -> line.replaceAll("^\\| | \\|$", ""))
                .map(line -> List.of(line.split("(?<!\\\\) \\| ", -1)))
                .toList();
    }
}
