package io.epmesh.chaos.scenarios.commands;

import static io.epmesh.chaos.hosts.Polling.awaitExit;
import static io.epmesh.chaos.hosts.Polling.eventually;
import static io.epmesh.chaos.hosts.Polling.throughout;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Finished;
import io.epmesh.chaos.hosts.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `epmesh shell` in a terminal, with nodes of another host.
@SuppressWarnings("NullAway.Init")
final class ShellTest {
    private static final Path NEWEST = Peer.ROOT.resolve("target/otp/newest/bin");
    private static final String COOKIE = "s3cret of b";
    private static final String SHELL = "\"$EPMESH\" shell ";
    private static final String VIA = "EPMESH_VIA=127.0.0.1 ";
    private static final String WITH_COOKIE = " --cookie-file \"$FILE\"";

    private static TwoHosts hosts;

    @BeforeAll
    static void start() throws Exception {
        hosts = TwoHosts.start();
        assumeTrue(hosts.here().run("sh", "-c", "command -v script").exit() == 0, "needs script");
        withCookie(hosts.node("b@h2"));
    }

    @AfterAll
    static void stop() throws IOException {
        if (hosts != null) {
            hosts.close();
        }
    }

    @Test
    void pattern_opensAShell_cookieIsInNoArgumentsAndNoFile() throws Exception {
        Terminal terminal = open(SHELL + "'b@*'" + WITH_COOKIE, Map.of(), "(b@h2)1>");
        terminal.type("{6 * 7, node()}.\r", "{42,b@h2}");
        List<ProcessHandle> processes = terminal.process.descendants().toList();
        assertThat(processes)
                .extracting(it -> it.info().command().orElse(""))
                .anyMatch(it -> it.endsWith("beam.smp"))
                .noneMatch(it -> it.endsWith("java"));
        for (ProcessHandle process : processes) {
            for (String part : List.of("cmdline", "environ")) {
                assertThat(Files.readAllBytes(Path.of("/proc/" + process.pid(), part)))
                        .asString()
                        .doesNotContain(COOKIE);
            }
        }
        terminal.type("\003", "BREAK:");
        terminal.type("c\r\r40 + 3.\r", "43");
        terminal.type("\007", "User switch command");
        assertThat(terminal.end("q\r")).isZero();
        assertThat(terminal.home).isEmptyDirectory();
    }

    @Test
    void longNameOfAHostThatDoesNotResolve_cookieFromAPipe() throws Exception {
        withCookie(hosts.node("l@db.example"));
        String command = SHELL + "l@db.example --cookie-file <(cat \"$FILE\")";
        open(command, Map.of(), "(l@db.example)1>").checkAndLeave();
    }

    @Test
    void ipv6_cookieFromTheHomeDirectory() throws Exception {
        withCookie(hosts.node("v6@six", "-proto_dist", "inet6_tcp"));
        String command = "install -m 400 \"$FILE\" ~/.erlang.cookie; " + SHELL + "v6@six";
        open(command, Map.of(), "(v6@six)1>").checkAndLeave();
    }

    @Test
    void tls_printedCommandOpensTheShell() throws Exception {
        withCookie(hosts.tlsNode("safe@h2"));
        String command = "eval \"$(" + SHELL + "safe@h2 --print" + WITH_COOKIE + ")\"";
        open(command, Map.of(), "(safe@h2)1>").checkAndLeave();
    }

    @Test
    void iex_onTheNewestRelease() throws Exception {
        assumeTrue(Files.exists(NEWEST), "Elixir: fetched by bin/verify --all");
        String libraries = NEWEST.resolve("../lib/elixir/lib").toString();
        List<String> erl = List.of("env", "ERL_LIBS=" + libraries, NEWEST + "/erl");
        ErlangNode node = ErlangNode.launchWith(erl, hosts.there(), "ex", 9300);
        node.awaitStart();
        withCookie(node);
        Map<String, String> path = Map.of("PATH", NEWEST + ":" + System.getenv("PATH"));
        Terminal terminal = open(SHELL + "ex@h2 --iex" + WITH_COOKIE, path, "iex(ex@h2)1>");
        terminal.type("Enum.sum(1..100)\r", "5050");
        terminal.type("\003", "BREAK:");
        assertThat(terminal.end("a\r")).isZero();
    }

    @Test
    void forwardedPort_opensAShellThroughThePeer_withAndWithoutTls() throws Exception {
        withCookie(hosts.tlsNode("far@h2"));
        for (String node : List.of("b@h2", "far@h2")) {
            String command = VIA + SHELL + node + WITH_COOKIE;
            Terminal terminal = open(command, Map.of(), "(%s)1>".formatted(node));
            eventually()
                    .untilAsserted(() ->
                            assertThat(hosts.here().epmesh("cables").out())
                                    .containsPattern("epmesh-shell-.*" + node));
            terminal.checkAndLeave();
        }
    }

    @Test
    void forwardedPort_anotherCookie_isNamedAsTheReason() throws Exception {
        String command = VIA + SHELL + "b@h2 --cookie-file \"$OTHER\"";
        Map<String, String> file = Map.of("OTHER", hosts.cookieFile("other").toString());
        assertThat(open(command, file, "b@h2 has another cookie").end("")).isEqualTo(1);
    }

    @Test
    void anotherCookie_isNamedAsTheReason() throws Exception {
        String file = hosts.cookieFile("other").toString();
        Finished shell = hosts.here().epmesh("shell", "b@h2", "--cookie-file", file);
        assertThat(shell.exit()).isEqualTo(1);
        assertThat(shell.out()).isEmpty();
        assertThat(shell.err()).startsWith("epmesh: b@h2 has another cookie.");
    }

    @Test
    void anotherCookieInTheHomeDirectory_endsWithAReason() throws Exception {
        String command = "(umask 277; echo other >~/.erlang.cookie); " + SHELL + "b@h2";
        assertThat(open(command, Map.of(), "b@h2 refuses this shell").end("")).isEqualTo(1);
    }

    /// Up to OTP 25, erl would open a local shell instead.
    @ParameterizedTest
    @ValueSource(strings = {"no-such-terminal", "dumb"})
    void unknownTerminalType_opensTheRemoteShellOrExplainsTheFailure(String type) throws Exception {
        String command = "TERM=" + type + " " + SHELL + "b@h2" + WITH_COOKIE;
        Terminal terminal = open(command, Map.of(), "");
        eventually()
                .untilAsserted(() ->
                        assertThat(terminal.screen).content().containsAnyOf("1>", "TERM=xterm"));
        assertThat(terminal.screen).content().containsAnyOf("(b@h2)1>", "TERM=xterm");
        terminal.process.destroyForcibly();
    }

    @Test
    @Tag("timing")
    void nodeWithAShortTickTime_keepsAnIdleShell() throws Exception {
        ErlangNode node = hosts.node("hasty@h2", "-kernel", "net_ticktime", "2");
        withCookie(node);
        Terminal terminal = open(SHELL + "hasty@h2" + WITH_COOKIE, Map.of(), "(hasty@h2)1>");
        throughout(
                Duration.ofSeconds(6),
                () -> assertThat(node.eval("nodes(hidden).")).contains("epmesh-shell"));
        terminal.checkAndLeave();
    }

    /// At the end of its input a remote shell may stop its node.
    @Test
    void withoutATerminal_isRefused() throws Exception {
        String file = hosts.cookieFile(COOKIE).toString();
        Finished shell = hosts.here().epmesh("shell", "b@h2", "--cookie-file", file);
        assertThat(shell.exit()).isEqualTo(1);
        assertThat(shell.err()).contains("needs a terminal");
    }

    private static void withCookie(ErlangNode node) throws Exception {
        node.eval("erlang:set_cookie(node(), '%s').".formatted(COOKIE));
    }

    /// Runs a command of bash on a pseudo-terminal, and waits for a prompt.
    private static Terminal open(String command, Map<String, String> variables, String prompt)
            throws Exception {
        Path home = Files.createTempDirectory(hosts.here().directory(), "home");
        Path screen = Files.createTempFile(hosts.here().directory(), "screen", "");
        ProcessBuilder builder =
                Peer.withApp(hosts.here().process("script", "-qec", command, "/dev/null"));
        builder.environment().putAll(variables);
        builder.environment()
                .putAll(
                        Map.of(
                                "SHELL",
                                "/bin/bash",
                                "TERM",
                                "xterm",
                                "HOME",
                                "" + home,
                                "TMPDIR",
                                "" + home,
                                "EPMESH",
                                Peer.commandLine(new String[0])[0],
                                "FILE",
                                "" + hosts.cookieFile(COOKIE)));
        builder.directory(home.toFile()).redirectErrorStream(true).redirectOutput(screen.toFile());
        Terminal terminal = new Terminal(builder.start(), screen, home);
        terminal.type("", prompt);
        return terminal;
    }

    /// @param home also the directory for temporary files, and the current one
    private record Terminal(Process process, Path screen, Path home) {
        void type(String keys, String expected) throws IOException {
            process.outputWriter().append(keys).flush();
            eventually().untilAsserted(() -> assertThat(screen).content().contains(expected));
        }

        void checkAndLeave() throws Exception {
            type("6 * 7000.\r", "42000");
            type("\003", "BREAK:");
            assertThat(end("a\r")).isZero();
        }

        /// Types the last keys, and returns the exit code.
        int end(String keys) throws Exception {
            type(keys, "");
            awaitExit(process);
            assertThat(screen).content().doesNotContain(COOKIE);
            return process.exitValue();
        }
    }
}
