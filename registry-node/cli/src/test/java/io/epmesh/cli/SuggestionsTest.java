package io.epmesh.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timing;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What the program says to a word that it does not know. It never runs its own guess.
class SuggestionsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    nmes | 'names'
                    NAMES | 'names'
                    ctu h1 h2 | 'cut'
                    stat | 'start' or 'status'
                    add node a@h1 1 | 'add-node'
                    remove_node a@h1 | 'remove-node'
                    kyes | 'keys new'
                    key new f | 'keys new'
                    keys nwe f | 'keys new'
                    config shwo | 'config show'
                    mapings | 'mappings'
                    mapping import f | 'mappings import'
                    mappings imprt f | 'mappings import'
                    help nmes | 'names'
                    help mappings imprt | 'mappings import'
                    --hlep | '--help'
                    names --hlep | '--help'
                    names --mtach x | '--match'
                    names -format json | '--format'
                    doctor --cookie c | '--cookie-file'
                    start --jion=h1 | '--join'
                    start -relaxed_command_check | '--relaxed-command-check'
                    start --data-directory d | '--data-dir'
                    start --log debug | '--log-level', '--log-file' or '--log-format'
                    """)
    void typo_suggestsTheNearestMatch(String line, String meant) {
        assertThat(complaint(line)).contains(". Did you mean " + meant + "? See 'epmesh ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"get", "save", "x", "config set", "cut --json", "names -x", "names --yes"})
    void wordThatResemblesNothing_getsNoGuess(String line) {
        assertThat(complaint(line)).matches("epmesh: unknown \\w+ '[^']+'; see '[^']+'\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    stop | 'systemctl stop epmesh.socket epmesh.service'
                    help stop | SIGTERM
                    restart | 'systemctl restart epmesh'
                    heal h1 h2 | 'epmesh fix --all'
                    ls | 'epmesh names'
                    List | 'epmesh peers'
                    rm a@h1 | 'epmesh remove-node NODE'
                    mappings rm a@h1 | 'epmesh remove-node NODE'
                    -names | 'epmd -names'
                    -stop a | 'epmd -stop'
                    --format json names | Put the command first
                    """)
    void commandOfAnotherTool_suggestsTheEquivalent(String line, String advice) {
        assertThat(complaint(line)).contains(advice).doesNotContain("Did you mean");
    }

    @ParameterizedTest
    @MethodSource("io.epmesh.cli.HelpTest#commands")
    void eachCommand_withTwoLettersSwapped_isRecognized(String name) {
        String typo = "" + name.charAt(1) + name.charAt(0) + name.substring(2);
        assertThat(complaint(typo)).contains("Did you mean", "'" + name + "'");
    }

    @Test
    void valueOfAMisplacedOrMisspeltOption_isNotEchoed() {
        assertThat(complaint("--operator-file=Zq81 leave")).doesNotContain("Zq81");
        assertThat(complaint("keys --token=Zq81")).doesNotContain("Zq81");
        assertThat(complaint("leave --operator-fiel=Zq81")).doesNotContain("Zq81");
        assertThat(complaint("laeve Zq81")).doesNotContain("Zq81");
    }

    /// The peer's address is invalid, so a command that ran by mistake would reach nothing.
    private static String complaint(String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal terminal =
                new Terminal(
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(err, true, UTF_8),
                        Map.of("EPMESH_PEER", ":0"),
                        Timing.REAL);
        assertThat(Epmesh.run(terminal, _ -> fail("nothing is started"), line.split(" ", -1)))
                .isEqualTo(ExitCode.USAGE);
        assertThat(out.size()).isZero();
        assertThat(err.toString(UTF_8)).startsWith("epmesh: unknown ").hasLineCount(1);
        return err.toString(UTF_8);
    }
}
