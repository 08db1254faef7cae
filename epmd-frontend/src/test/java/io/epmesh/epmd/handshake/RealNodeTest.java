package io.epmesh.epmd.handshake;

import static io.epmesh.base.Polling.await;
import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.base.TestPorts;
import io.epmesh.epmd.handshake.HandshakeResult.Accepts;
import io.epmesh.epmd.handshake.HandshakeResult.Identified;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the handshake against a node of the installed Erlang/OTP, with its own epmd.
@Tag("integration")
final class RealNodeTest {
    // Prints the distribution port, node name and creation. After a line on standard input, waits
    // until the node has forgotten all callers, and says so. Log lines may come in between.
    private static final String PROGRAM =
            """
            ok = logger:set_primary_config(level, all),
            {port, Port, 6} = erl_epmd:port_please("probed", {127,0,0,1}),
            io:format("~b ~s ~b~n", [Port, node(), erlang:system_info(creation)]),
            io:get_line(""),
            Idle = fun Wait() -> case ets:info(sys_dist, size) of
                                     0 -> ok;
                                     _ -> timer:sleep(1), Wait()
                                 end
                   end,
            Idle(),
            io:format("forgot all callers~n").
            """;

    private final DistributionHandshake handshake =
            new DistributionHandshake(HANG, Optional::empty);
    @TempDir private Path directory;
    private @Nullable Process epmd;
    private @Nullable Process node;
    private String fullName = "";
    private long creation;
    private InetSocketAddress address = new InetSocketAddress(0);

    @BeforeEach
    void startNode() throws Exception {
        assumeTrue(isOnPath("erl") && isOnPath("epmd"), "erl and epmd are not installed");
        int epmdPort = TestPorts.reserve();
        epmd = new ProcessBuilder("epmd", "-port", "" + epmdPort).start();
        awaitListening(epmdPort);
        ProcessBuilder erl =
                new ProcessBuilder(
                        "erl",
                        "-sname",
                        "probed",
                        "-noshell",
                        "-start_epmd",
                        "false",
                        "-kernel",
                        "net_setuptime",
                        "" + HANG.toSeconds(),
                        "-setcookie",
                        "unknown",
                        "-eval",
                        PROGRAM);
        erl.environment().put("ERL_EPMD_PORT", "" + epmdPort);
        node = erl.redirectErrorStream(true).start();
        String[] told = nextLine(node).split(" ", -1);
        assertThat(told).hasSize(3);
        address =
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(told[0]));
        fullName = told[1];
        creation = Long.parseLong(told[2]);
    }

    @AfterEach
    void stop() throws Exception {
        handshake.close();
        for (Process process : Arrays.asList(node, epmd)) {
            if (process != null) {
                process.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    void ask_runningNode_givesNameAndCreationAndLogsNothing() throws Exception {
        Process asked = running();
        for (int i = 0; i < 20; i++) {
            assertThat(ask(handshake))
                    .isEqualTo(
                            new Identified(fullName, OptionalLong.of(creation), Optional.empty()));
        }

        asked.outputWriter().append("\n").flush();
        assertThat(nextLine(asked)).isEqualTo("forgot all callers");
    }

    @Test
    void ask_anotherProbeHasTheName_disturbsNeither() throws Exception {
        try (ManualCaller other = new ManualCaller(address, new ProbeName("probe", 0).text())) {
            assertThat(other.status()).isEqualTo("ok");
            assertThat(ask(handshake)).isInstanceOf(Identified.class);
            other.prove(cookie());
        }
        assertLoggedNothing();
    }

    /// A node refuses a name in three ways: with `nok` during another handshake, with `alive` if
    /// the name is connected, and by disconnecting if it has already sent `alive` to someone else.
    @Test
    void checkCookie_otherProbesHaveTheFirstNames_disturbsNone() throws Exception {
        try (ManualCaller pending = new ManualCaller(address, new ProbeName("cookie", 0).text());
                ManualCaller connected =
                        new ManualCaller(address, new ProbeName("cookie", 1).text());
                ManualCaller contested =
                        new ManualCaller(address, new ProbeName("cookie", 2).text())) {
            assertThat(List.of(pending.status(), connected.status(), contested.status()))
                    .containsOnly("ok");
            connected.prove(cookie());
            contested.prove(cookie());
            try (ManualCaller rival =
                    new ManualCaller(address, new ProbeName("cookie", 2).text())) {
                assertThat(rival.status()).isEqualTo("alive");
                assertThat(identifyAndCheck(cookie()))
                        .succeedsWithin(HANG)
                        .isEqualTo(CookieResult.ACCEPTED);
            }
            pending.prove(cookie());
            assertThat(connected.isConnected()).isTrue();
            assertThat(contested.isConnected()).isTrue();
        }
        assertLoggedNothing();
    }

    @Test
    void checkCookie_manyAtOnce_allSucceed() throws Exception {
        Cookie cookie = cookie();
        assertThat(Stream.generate(() -> identifyAndCheck(cookie)).limit(20).toList())
                .allSatisfy(
                        it -> assertThat(it).succeedsWithin(HANG).isEqualTo(CookieResult.ACCEPTED));
        assertLoggedNothing();
    }

    @Test
    void knock_runningNode_disconnectsAndLogsNothing() throws Exception {
        assertThat(handshake.knock(address))
                .succeedsWithin(HANG.dividedBy(2))
                .isEqualTo(new Accepts());

        running().outputWriter().append("\n").flush();
        assertThat(nextLine(running())).isEqualTo("forgot all callers");
    }

    @Test
    void ask_stoppedNode_accepts() throws Exception {
        signal("STOP");
        await("the node has stopped").until(this::isStopped);
        try (DistributionHandshake withShortTimeout = Handshakes.withShortTimeout()) {
            assertThat(ask(withShortTimeout)).isEqualTo(new Accepts());
        }

        signal("CONT");
        assertThat(ask(handshake)).isInstanceOf(Identified.class);
        running().outputWriter().append("\n").flush();
        assertThat(nextLine(running())).isEqualTo("forgot all callers");
    }

    private CompletionStage<CookieResult> identifyAndCheck(Cookie cookie) {
        return handshake
                .ask(address, 6)
                .thenCompose(it -> handshake.checkCookie(address, (Identified) it, cookie));
    }

    private Cookie cookie() throws IOException {
        return Cookie.read(Files.writeString(directory.resolve("cookie"), "unknown"));
    }

    private void assertLoggedNothing() throws Exception {
        running().outputWriter().append("\n").flush();
        assertThat(nextLine(running())).isEqualTo("forgot all callers");
    }

    private HandshakeResult ask(DistributionHandshake asking) throws Exception {
        return asking.ask(address, 6).toCompletableFuture().get(HANG.toSeconds(), TimeUnit.SECONDS);
    }

    private void signal(String name) throws Exception {
        // `erl` replaces itself with the emulator, so the process that we started is the node.
        assertThat(new ProcessBuilder("kill", "-" + name, "" + running().pid()).start().waitFor())
                .isZero();
    }

    private boolean isStopped() throws IOException {
        Process ps = new ProcessBuilder("ps", "-o", "state=", "-p", "" + running().pid()).start();
        try (BufferedReader state = ps.inputReader()) {
            return state.readAllAsString().strip().startsWith("T");
        }
    }

    private Process running() {
        return Objects.requireNonNull(node);
    }

    private static String nextLine(Process process) throws Exception {
        return CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return "" + process.inputReader().readLine();
                            } catch (IOException broken) {
                                throw new UncheckedIOException(broken);
                            }
                        },
                        Thread.ofPlatform().daemon()::start)
                .get(HANG.toSeconds(), TimeUnit.SECONDS);
    }

    private static boolean isOnPath(String program) {
        return Arrays.stream(System.getenv("PATH").split(File.pathSeparator, -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }

    private static void awaitListening(int port) {
        await("the node listens on " + port)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> new Socket(InetAddress.getLoopbackAddress(), port).close());
    }
}
