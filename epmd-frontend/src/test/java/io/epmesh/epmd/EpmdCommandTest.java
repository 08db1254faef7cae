package io.epmesh.epmd;

import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.epmd.CommandLine.Result;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs `bin/epmd` and the C program with the same arguments, against the same server.
@Timeout(240)
@Tag("integration")
class EpmdCommandTest {
    private static final String ALIVE_X = "000e 78 9999 4d 00 0006 0005 0001 78 0000";
    private static final String NOBODY = "1";

    @TempDir private Path directory;
    private CommandLine epmd;
    private RealEpmd server;
    private Wire node;

    @BeforeEach
    void start() throws Exception {
        RealEpmd.assumeInstalled();
        assertThat(Files.isExecutable(CommandLine.bin().resolve("epmd"))).isTrue();
        epmd = CommandLine.ours(directory, HANG);
        server = RealEpmd.start();
        node = new ComparedServer("C epmd", server.port()).connect(Exchange.of(new byte[0]));
        node.send(ALIVE_X).read(6);
    }

    @AfterEach
    void end() throws Exception {
        if (server != null) {
            node.close();
            server.close();
        }
    }

    private static Result withoutUsage(Result result) {
        return result.error().startsWith("usage: epmd ")
                ? new Result(result.code(), result.output(), "usage")
                : result;
    }

    private void assertSame(String port, String... arguments) throws Exception {
        Result theirs = CommandLine.theirs().with("ERL_EPMD_PORT", port).run(arguments);
        Result ours = epmd.with("ERL_EPMD_PORT", port).run(arguments);
        assertThat(withoutUsage(ours)).isEqualTo(withoutUsage(theirs));
    }

    static Stream<String> commandLines() {
        return Stream.of(
                "-names",
                "-dump",
                "-started",
                "-kill",
                "-stop x",
                "-stop nobody",
                "-stop " + "n".repeat(300),
                "-d -names",
                "-debug -d -d -names",
                "-daemon -names",
                "-systemd -names",
                "-relaxed_command_check -names",
                "-packet_timeout 5 -names",
                "-delay_accept 1 -delay_write 1 -names",
                "-address 127.0.0.1 -names",
                "-names more",
                "-names -d",
                "-dump more",
                "-started more",
                "-kill more",
                "-stop",
                "-stop x more",
                "-port",
                "-port 0",
                "-port abc",
                "-packet_timeout",
                "-packet_timeout 0",
                "-packet_timeout x",
                "-delay_accept",
                "-delay_accept x",
                "-delay_write 0",
                "-address",
                "-foo",
                "--help",
                "names");
    }

    @ParameterizedTest
    @MethodSource("commandLines")
    void command_withServer_matchesOtpEpmd(String arguments) throws Exception {
        assertSame(Integer.toString(server.port()), arguments.split(" ", -1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-names", "-dump", "-started", "-kill", "-stop x"})
    void command_withoutServer_matchesOtpEpmd(String arguments) throws Exception {
        assertSame(NOBODY, arguments.split(" ", -1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-daemon", "-d", "-daemon -relaxed_command_check"})
    void start_portInUse_succeedsSilently(String arguments) throws Exception {
        String port = Integer.toString(server.port());
        String[] list = arguments.isEmpty() ? new String[0] : arguments.split(" ", -1);
        Result ours = epmd.with("ERL_EPMD_PORT", port).run(list);
        assertThat(ours).isEqualTo(new Result(0, "", ""));
        // Do not run OTP's epmd with -daemon. Its child process binds later, perhaps after this
        // test has freed the port.
        if (!arguments.contains("-daemon")) {
            // Compare only the exit code, because with -d OTP's epmd also prints why it exits.
            Result theirs = CommandLine.theirs().with("ERL_EPMD_PORT", port).run(list);
            assertThat(theirs.code()).isZero();
        }
    }

    @Test
    void kill_noRegisteredNodes_stopsTheServer() throws Exception {
        node.close();
        String port = Integer.toString(server.port());

        assertThat(epmd.run("-port", port, "-kill")).isEqualTo(new Result(0, "Killed\n", ""));
        assertThat(server.exitCode()).isZero();
    }

    @Test
    void stop_relaxedServer_matchesOtpEpmd() throws Exception {
        try (RealEpmd relaxed = RealEpmd.start("-relaxed_command_check");
                Wire one =
                        new ComparedServer("", relaxed.port()).connect(Exchange.of(new byte[0]))) {
            String port = Integer.toString(relaxed.port());
            one.send(ALIVE_X).read(6);
            assertThat(epmd.run("-port", port, "-stop", "x"))
                    .isEqualTo(new Result(0, "STOPPED\n", ""));
            assertSame(port, "-stop", "x");
            assertThat(CommandLine.theirs().run("-port", port, "-stop", "x").output())
                    .isEqualTo("NOEXIST\n");
        }
    }

    /// The output must be written at once, because some callers read from the pipe only once.
    @Test
    void names_output_arrivesInOneRead() throws Exception {
        String port = Integer.toString(server.port());
        String once = "\"$0\" -port \"$1\" -names | dd bs=65536 count=1 2>/dev/null";
        String first =
                new CommandLine("sh", Map.of()).run("-c", once, epmd.program(), port).output();
        assertThat(first)
                .isEqualTo(CommandLine.theirs().run("-port", port, "-names").output())
                .contains("name ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "127.0.0.1,x", "1.2.3"})
    void start_invalidAddress_failsLikeOtpEpmd(String list) throws Exception {
        String bad = list.substring(list.indexOf(',') + 1);
        for (CommandLine each : List.of(CommandLine.theirs(), epmd)) {
            Result result = each.with("ERL_EPMD_PORT", NOBODY).run("-address", list);
            assertThat(result.code()).isEqualTo(1);
            assertThat(result.error().strip()).endsWith("cannot parse IP address \"" + bad + "\"");
        }
    }

    @Test
    void systemd_noSockets_failsLikeOtpEpmd() throws Exception {
        for (CommandLine each : List.of(CommandLine.theirs(), epmd)) {
            Result result = each.with("ERL_EPMD_PORT", NOBODY).run("-systemd");
            assertThat(result.code()).isEqualTo(1);
            assertThat(result.error().strip()).endsWith("systemd provides no sockets");
        }
    }

    @Test
    void interactiveCommands_startNoVirtualMachine() throws Exception {
        CommandLine noJava = epmd.with("JAVA_HOME", "/nonexistent").with("PATH", "/usr/bin:/bin");
        Result names = noJava.with("ERL_EPMD_PORT", Integer.toString(server.port())).run("-names");
        assertThat(names.code()).isZero();
        assertThat(names.output()).endsWith("name x at port 39321\n");
    }

    /// Happens when a socket unit holds the port but no peer runs. The C program waits forever.
    @Test
    void names_portThatNobodyServes_givesUp() throws Exception {
        try (ServerSocket held = new ServerSocket(0, 5, InetAddress.ofLiteral("127.0.0.1"))) {
            Result names =
                    CommandLine.ours(directory, Duration.ofSeconds(1))
                            .with("ERL_EPMD_PORT", Integer.toString(held.getLocalPort()))
                            .run("-names");
            assertThat(names.code()).isEqualTo(1);
            assertThat(names.error()).isEqualTo("epmd: no answer from local epmd\n");
        }
    }
}
