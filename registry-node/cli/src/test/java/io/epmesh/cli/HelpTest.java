package io.epmesh.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timing;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the help and version texts, which need no peer.
class HelpTest {
    private static final int STARTED = 7;

    /// Captures the arguments of `epmesh` in an example, without redirections and other shell
    /// syntax.
    private static final Pattern EXAMPLE =
            Pattern.compile("(?m)^  (?:\\w+ \\S+\\()?epmesh (.*?)(?:\\)\"?| > \\S+)?$");

    /// Commands whose examples are parsed but not run, because they wait, use files, examine this
    /// host or start programs.
    private static final Set<String> ONLY_PARSED =
            Set.of(
                    "run",
                    "config check",
                    "demo",
                    "doctor",
                    "import",
                    "keys new",
                    "mappings import",
                    "takeover",
                    "wait");

    private final Map<String, String> environment = new HashMap<>();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    void noCommand_listsCommandsAndExitsWith2() {
        assertThat(run()).isEqualTo(2);
        assertThat(text(err)).contains("add-node", "status");
    }

    @Test
    void help_namesEveryCommandAndKey() {
        assertThat(run("--help")).isZero();
        assertThat(text(out)).contains("add-node").contains("remove-node").contains("status");
        assertThat(run("start", "--help")).isZero();
        assertThat(text(out)).contains("--gossip-address").contains("--insecure-gossip");
        assertThat(run("config", "-h")).isZero();
        assertThat(text(out)).contains("config show").doesNotContain("add-node");
        assertThat(run("takeover", "--help")).isZero();
        assertThat(text(out)).startsWith("Usage: epmesh takeover ");
        assertThat(run("import", "--help")).isZero();
        assertThat(text(out)).startsWith("Usage: epmesh import ");
        assertThat(run("--version")).isZero();
        assertThat(run("names", "-V")).isZero();
        assertThat(text(out).lines()).hasSize(1).allMatch(line -> line.startsWith("epmesh "));
    }

    @Test
    void helpCommand_printsTheSameAsTheOption() {
        for (String name : Stream.concat(Stream.of("", "keys", "config"), commands()).toList()) {
            assertThat(run((name + " --help").strip().split(" ", -1))).isZero();
            String expected = text(out);
            assertThat(run(("help " + name).strip().split(" ", -1))).as(name).isZero();
            assertThat(text(out)).isEqualTo(expected);
        }
    }

    @Test
    void help_listsOptionsAndOperandsInTwoColumns() {
        assertThat(run("events", "--help")).isZero();
        assertThat(text(out))
                .isEqualTo(
                        """
                        Usage: epmesh events [OPTION]...
                        Shows the changes that the peer has seen.

                          --format=FORMAT       table (default) or json
                          --epmd-port=PORT      port of the peer on this host
                          --config=FILE         configuration file with epmd-port and operator-file
                          --operator-file=FILE  file with the token for changes (default: the one that
                                                the peer names)
                          -f, --follow          keep printing new events until interrupted
                          -h, --help            show this help
                          -V, --version         show the version

                        Example:
                          epmesh events --follow
                        """);
        assertThat(run("add-node", "--help")).isZero();
        assertThat(text(out))
                .startsWith("Usage: epmesh add-node [OPTION]... NODE [HOST:]PORT\n")
                .contains("\n  [HOST:]PORT           where the node listens;");
        assertThat(run("doctor", "--help")).isZero();
        assertThat(text(out)).startsWith("Usage: epmesh doctor [OPTION]... [NODE]\n");
        assertThat(run("start", "--help")).isZero();
        assertThat(text(out))
                .contains(
                        """

                          --relaxed-command-check[=BOOLEAN]
                                                          allow epmd -stop, and epmd -kill while nodes
                                                          are registered (default: false)
                        """);
    }

    @Test
    void help_listsEachCommandOnce_inShortGroups() {
        assertThat(run("--help")).isZero();
        List<List<String>> groups = groups("(?m)^  ([a-z-]+(?: [a-z]+)?)  ");
        assertThat(groups).allSatisfy(group -> assertThat(group).hasSizeLessThanOrEqualTo(7));
        assertThat(groups.stream().flatMap(List::stream))
                .containsExactlyInAnyOrderElementsOf(commands().toList());
        assertThat(text(out).lines()).allMatch(line -> line.length() <= 80);
    }

    @ParameterizedTest
    @ValueSource(strings = {"start", "takeover", "import"})
    void help_listsEachKeyOnce_inShortGroups(String command) {
        assertThat(run(command, "--help")).isZero();
        List<List<String>> groups = groups("(?m)^  --([a-z-]+)");
        assertThat(groups).allSatisfy(group -> assertThat(group).hasSizeLessThanOrEqualTo(9));
        assertThat(groups.stream().flatMap(List::stream).filter(it -> !it.equals("config")))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(ConfigurationKey.values()).map(ConfigurationKey::key).toList());
    }

    @Test
    void help_mentionsCables_definesTheTerm() {
        for (String command : Stream.concat(Stream.of(""), commands()).toList()) {
            assertThat(run((command + " --help").strip().split(" ", -1))).isZero();
            if (text(out).contains("cable")) {
                assertThat(text(out)).as(command).contains("A cable is a connection");
            }
        }
    }

    @ParameterizedTest
    @MethodSource("commands")
    void examples_ofEachCommand_areUnderstood(String command, @TempDir Path data)
            throws IOException {
        assertThat(run((command + " --help").split(" ", -1))).isZero();
        assertThat(text(out).lines()).allMatch(line -> line.length() <= 80);
        List<String> examples =
                EXAMPLE.matcher(text(out)).results().map(it -> it.group(1)).toList();
        assertThat(examples).isNotEmpty();
        for (String example : examples) {
            String[] words = example.replace("'", "").split(" ", -1);
            Epmesh.Call call = program().call(List.of(words)).orElseThrow();
            assertThat(call.name()).isEqualTo(command);
            call.command().usage().read(call.words());
            // Only the launcher knows where the client is.
            if (!ONLY_PARSED.contains(command) && !example.equals("env --client")) {
                assertThat(runWithoutPeer(data, words))
                        .as("%s: %s", example, text(err))
                        .isIn(ExitCode.OK, ExitCode.NO_PEER, STARTED);
            }
        }
    }

    /// Runs a command against a port that is bound but refuses connections. Parsing alone is not
    /// enough, since commands validate most values only when they run.
    private int runWithoutPeer(Path data, String... words) throws IOException {
        try (Socket closed = new Socket()) {
            closed.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
            environment.put("EPMESH_EPMD_PORT", "" + closed.getLocalPort());
            environment.put("EPMESH_DATA_DIR", "" + data);
            return run(words);
        }
    }

    /// The matches in each paragraph of the output that has any.
    private List<List<String>> groups(String row) {
        Pattern pattern = Pattern.compile(row);
        return Stream.of(text(out).split("\n\n", -1))
                .map(group -> pattern.matcher(group).results().map(it -> it.group(1)).toList())
                .filter(group -> !group.isEmpty())
                .toList();
    }

    static Stream<String> commands() {
        return program().usages().keySet().stream();
    }

    private static Epmesh program() {
        PrintStream nowhere = new PrintStream(new ByteArrayOutputStream(), true);
        return new Epmesh(new Terminal(nowhere, nowhere, Map.of(), Timing.REAL), _ -> STARTED);
    }

    private int run(String... arguments) {
        out.reset();
        err.reset();
        return Epmesh.run(
                new Terminal(
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8),
                        environment,
                        Timing.REAL),
                _ -> STARTED,
                arguments);
    }

    private static String text(ByteArrayOutputStream stream) {
        return stream.toString(StandardCharsets.UTF_8);
    }
}
