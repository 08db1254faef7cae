package io.epmesh.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.api.config.Configuration;
import io.epmesh.base.Checkout;
import io.epmesh.base.TestPorts;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timing;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `bin/epmesh start` opens the EPMD port before the virtual machine starts, if it is sure that the
/// peer would open the same. Here a script stands in for the virtual machine.
@Timeout(120)
@Tag("integration")
class LauncherTest {
    private static final int EXIT_CODE = 7;

    @TempDir private Path directory;
    private final Map<String, String> environment = new HashMap<>();
    private final Map<String, String> own = new HashMap<>();
    private String port;

    /// The stand-in for the virtual machine, and the sockets that it was given.
    private record FakeJvm(Process process, Set<InetSocketAddress> sockets)
            implements AutoCloseable {
        @Override
        public void close() {
            process.destroyForcibly();
        }
    }

    @BeforeEach
    void standIn() throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/perl")), "skipped: no Perl here");
        assumeTrue(
                Files.exists(Path.of("/lib64/ld-linux-x86-64.so.2"))
                        || Files.exists(Path.of("/lib/ld-linux-aarch64.so.1")),
                "skipped: no native transport for this system");
        Path bin = Files.createDirectories(directory.resolve("jdk/bin"));
        Path script = Path.of("src/test/resources/java-that-tells.pl").toAbsolutePath();
        for (String program : List.of("java", "javac")) {
            Files.copy(script, bin.resolve(program), StandardCopyOption.COPY_ATTRIBUTES);
        }
        Files.writeString(directory.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
        Files.createFile(directory.resolve("epmesh-cli-0.jar"));
        own.put("JAVA_HOME", directory.resolve("jdk").toString());
        own.put("EPMESH_APP", directory.toString());
        port = Integer.toString(TestPorts.reserve());
    }

    @ParameterizedTest
    @ValueSource(strings = {"LC_ALL", "LANG", "LC_MESSAGES", "LANGUAGE"})
    void locale_neverTranslatesTheMessagesOfTheSystem(String variable) throws Exception {
        Files.writeString(directory.resolve("jdk/bin/java"), "#!/bin/sh\nlocale\n");
        ProcessBuilder launcher =
                new ProcessBuilder(Checkout.file("bin/epmesh").toString(), "version");
        launcher.environment().keySet().removeIf(it -> it.matches("LC_.*|LANG.*"));
        launcher.environment().putAll(own);
        launcher.environment().put(variable, "de_DE.UTF-8");

        try (BufferedReader output = launcher.start().inputReader()) {
            assertThat(output.lines())
                    .contains("LC_MESSAGES=\"C\"")
                    .noneMatch(it -> it.matches("LANGUAGE=.+"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--epmd-port=PORT",
                "--http off --epmd-port PORT --relaxed-command-check --mesh-name m",
                "EPMESH_EPMD_PORT=PORT",
                "ERL_EPMD_PORT=PORT",
                "ERL_EPMD_PORT=1 EPMESH_EPMD_PORT=PORT",
                "EPMESH_EPMD_PORT=1 --epmd-port PORT --takeover false",
                "--epmd-port PORT --epmd-address all --mesh-name=m",
                "--epmd-port PORT --epmd-address 127.0.0.2",
                "--epmd-port PORT --epmd-address 127.0.0.3,127.0.0.1,127.0.0.2,::1",
                "--epmd-port PORT ERL_EPMD_ADDRESS=127.0.0.2",
                "FILE:epmd-port=PORT",
                "FILE:#_é;_epmd-port_=_PORT_#_a_port;;data-dir=/d#d;epmd-address=127.0.0.2",
                "FILE:epmd-port=1;takeover=false --epmd-port=PORT",
            })
    void start_plainConfiguration_prebindsSockets(String given) throws Exception {
        try (FakeJvm jvm = start(given)) {
            assertThat(jvm.sockets()).isEqualTo(wanted(given)).isNotEmpty();
        }
    }

    /// The launcher opens no socket for invalid or unusual settings. The peer decides whether to
    /// accept them.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--epmd-port=0",
                "--epmd-port=70000",
                "--epmd-port=PORT --epmd-port=PORT",
                "--epmd-port",
                "--epmd-port=PORT --help",
                "--epmd-port=PORT operand",
                "--epmd-port=PORT --takeover",
                "--epmd-port=PORT EPMESH_TAKEOVER=true",
                "--epmd-port=PORT --epmd-address=::",
                "--epmd-port=PORT --epmd-address=0.0.0.0",
                "--epmd-port=PORT --epmd-address=::ffff:127.0.0.2",
                "--epmd-port=PORT --epmd-address=127.1",
                "--epmd-port=PORT --epmd-address=198.51.100.1",
                "--epmd-port=PORT ERL_EPMD_ADDRESS=",
                "--epmd-port=PORT ERL_EPMD_ADDRESS=127.0.0.2,",
                "--epmd-port=PORT --epmd-address=127.0.0.2 --mesh-host=mesh",
                "EPMESH_EPMD_PORT= ERL_EPMD_PORT=PORT",
                "EPMESH_EPMD_PORT='PORT'",
                "FILE:epmd-port=\"PORT\"",
                "FILE:\uFEFFepmd-port=PORT",
                "FILE:epmd\u2011port=1 --epmd-port=PORT",
                "FILE:epmd-port=PORT;epmd-port=PORT",
                "FILE:epmd-port=PORT;takeover=true",
                "--config=/nonexistent --epmd-port=PORT",
            })
    void start_unusualConfiguration_prebindsNothing(String given) throws Exception {
        try (FakeJvm jvm = start(given)) {
            assertThat(jvm.sockets()).isEmpty();
        }
    }

    @Test
    void start_preboundPort_staysOpenUntilTheJvmExits() throws Exception {
        InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
        int number = Integer.parseInt(port);
        try (FakeJvm jvm = start("--epmd-port=PORT")) {
            new Socket(loopback, number).close();
            jvm.process().getOutputStream().close();
            assertThat(jvm.process().waitFor()).isEqualTo(EXIT_CODE);
        }
        assertThatThrownBy(() -> new Socket(loopback, number).close())
                .isInstanceOf(ConnectException.class);
    }

    @Test
    void start_portInUse_isLeftToThePeer() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
                FakeJvm jvm = start("--epmd-port=" + other.getLocalPort())) {
            assertThat(jvm.sockets()).isEmpty();
        }
    }

    /// Splits a case: flags, VARIABLE=value, and the lines of a configuration file.
    private List<String> words(String given) throws IOException {
        environment.clear();
        List<String> flags = new ArrayList<>();
        for (String word : given.split(" ", -1)) {
            if (word.startsWith("FILE:")) {
                String lines = word.substring(5).replace(';', '\n').replace('_', ' ');
                Path file = directory.resolve("conf");
                Files.writeString(file, lines.replace("PORT", port));
                flags.add("--config=" + file);
            } else if (word.matches("[A-Z_]+=.*")) {
                String[] pair = word.split("=", 2);
                environment.put(pair[0], pair[1].replace("PORT", port));
            } else {
                flags.add(word.replace("PORT", port));
            }
        }
        return flags;
    }

    private FakeJvm start(String given) throws Exception {
        List<String> command =
                new ArrayList<>(List.of(Checkout.file("bin/epmesh").toString(), "start"));
        command.addAll(words(given));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.matches("(EPMESH|ERL|LISTEN)_.*"));
        builder.environment().putAll(own);
        builder.environment().putAll(environment);
        Process process = builder.start();
        BufferedReader printed =
                new BufferedReader(new InputStreamReader(process.getInputStream(), UTF_8));
        Set<InetSocketAddress> sockets = new HashSet<>();
        for (String line = printed.readLine(); !"ready".equals(line); line = printed.readLine()) {
            String[] place = String.valueOf(line).split(" ", -1);
            sockets.add(socket(place[0], Integer.parseInt(place[1])));
        }
        return new FakeJvm(process, sockets);
    }

    /// The sockets that the peer itself would open.
    private Set<InetSocketAddress> wanted(String given) throws IOException {
        String[] flags = words(given).toArray(String[]::new);
        List<String> command = new ArrayList<>(List.of("start"));
        command.addAll(List.of(flags));
        List<Configuration> read = new ArrayList<>();
        PrintStream nowhere = new PrintStream(new ByteArrayOutputStream(), true, UTF_8);
        int code =
                Epmesh.run(
                        new Terminal(nowhere, nowhere, environment, Timing.REAL),
                        configuration -> {
                            read.add(configuration);
                            return 0;
                        },
                        command.toArray(String[]::new));
        assertThat(code).isZero();
        Configuration.Epmd epmd = read.getFirst().epmd();
        if (epmd.addresses().isEmpty()) {
            return Set.of(socket("::", epmd.port()));
        }
        Set<InetSocketAddress> sockets = new HashSet<>();
        sockets.add(socket("127.0.0.1", epmd.port()));
        sockets.add(socket("::1", epmd.port()));
        epmd.addresses().forEach(it -> sockets.add(new InetSocketAddress(it, epmd.port())));
        return Set.copyOf(sockets);
    }

    private static InetSocketAddress socket(String address, int port) {
        return new InetSocketAddress(InetAddress.ofLiteral(address), port);
    }
}
