package io.epmesh.chaos.hosts;

import static io.epmesh.chaos.hosts.Polling.awaitExit;
import static io.epmesh.chaos.hosts.Polling.eventually;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.awaitility.core.ConditionTimeoutException;

/// The peer of a host, started as its operator would: `bin/epmesh start --config FILE`.
public final class Peer implements AutoCloseable {
    /// The source tree.
    public static final Path ROOT =
            root(Path.of(System.getProperty("epmesh.root", "")).toAbsolutePath().normalize());

    /// The directory with the jars under test. `NEXT` has the version for rolling upgrades.
    public static final Path APP =
            Path.of(System.getProperty("epmesh.app", ROOT + "/registry-node/cli/target/app"))
                    .normalize();

    static final Path NEXT = Path.of(System.getProperty("epmesh.next", "" + APP));

    /// `bin/epmesh` of the source tree, or of a package.
    public static final String LAUNCHER =
            System.getProperty("epmesh.launcher", ROOT + "/bin/epmesh");

    /// Whether the launcher belongs to a release package, which brings its own jars.
    static final boolean IS_PACKAGE = System.getProperty("epmesh.launcher") != null;

    private final Host host;
    private final String launcher;
    private Process process;
    private Path program = APP;

    private Peer(Host host, String launcher) throws IOException {
        this.host = host;
        this.launcher = launcher;
        process = log(host, host.process(startCommand(host, launcher)));
    }

    /// Starts a peer that others can join; [#awaitEpmd] waits until it answers.
    public static Peer first(Host host) throws IOException {
        return start(host, "gossip-address = " + host.address());
    }

    /// Starts a peer that joins the one on another host.
    public static Peer joining(Host host, Host other) throws IOException {
        return start(host, "join = " + other.name());
    }

    /// Starts a peer without a key, with a line of configuration.
    public static Peer start(Host host, String setting) throws IOException {
        return startWith(LAUNCHER, host, setting);
    }

    /// Starts a peer without a key, using the given `bin/epmesh`.
    public static Peer startWith(String launcher, Host host, String setting) throws IOException {
        configure(host, setting + "\ninsecure-gossip = true");
        return new Peer(host, launcher);
    }

    /// Starts a peer that shares a key with the others, and may join through any of them.
    ///
    /// @param more lines of configuration
    public static Peer withKey(Host host, Path key, List<Host> mesh, String... more)
            throws IOException {
        String join = mesh.stream().map(Host::name).collect(Collectors.joining(","));
        String lines = String.join("\n", more);
        configure(host, "join = %s\nkey-file = %s\n%s".formatted(join, key, lines));
        return new Peer(host, LAUNCHER);
    }

    /// Opens the EPMD port of a host, so that a peer can be started on it.
    public static SocketUnit held(Host host) throws IOException {
        configure(host, "gossip-address = %s\ninsecure-gossip = true".formatted(host.address()));
        return SocketUnit.open(host, startCommand(host, LAUNCHER));
    }

    private static void configure(Host host, String settings) throws IOException {
        Files.writeString(
                host.directory().resolve("epmesh.conf"),
                """
                # written by a test
                %s
                data-dir = %s
                """
                        .formatted(settings, host.directory().resolve("data")));
    }

    private static void checkPackaged() {
        String jar = "epmesh-cli-*.jar";
        boolean packaged = false;
        if (Files.isDirectory(APP)) {
            try (var jars = Files.newDirectoryStream(APP, jar)) {
                for (Path found : jars) {
                    try (ZipFile classes = new ZipFile(found.toFile())) {
                        packaged |= classes.getEntry("io/epmesh/cli/Epmesh.class") != null;
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        if (!packaged) {
            throw new AssertionError(
                    "no command line in %s/%s: run mvn verify, not mvn test".formatted(APP, jar));
        }
    }

    private static String[] startCommand(Host host, String launcher) {
        String[] start = {
            launcher, "start", "--config", "" + host.directory().resolve("epmesh.conf")
        };
        return Stream.concat(host.clock().stream(), Stream.of(start)).toArray(String[]::new);
    }

    private static Process log(Host host, ProcessBuilder builder) throws IOException {
        return appendLog(host, withApp(builder));
    }

    private static Process appendLog(Host host, ProcessBuilder builder) throws IOException {
        return builder.redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(host.directory().resolve("log").toFile()))
                .start();
    }

    /// [#LAUNCHER] with these arguments.
    public static String[] commandLine(String... arguments) {
        List<String> command = new ArrayList<>(List.of(LAUNCHER));
        command.addAll(List.of(arguments));
        return command.toArray(String[]::new);
    }

    /// Makes `builder` run what this build has packaged.
    ///
    /// @throws AssertionError if this build has not packaged it
    public static ProcessBuilder withApp(ProcessBuilder builder) {
        checkPackaged();
        if (!IS_PACKAGE) {
            builder.environment().put("EPMESH_APP", APP.toString());
        }
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return builder;
    }

    /// Waits until the peer answers EPMD requests.
    ///
    /// @throws AssertionError if the peer exits, or does not answer
    public void awaitEpmd() {
        await(() -> host.epmdOf("127.0.0.1").names());
    }

    /// Waits until the peer answers over HTTP. During a takeover of the EPMD port, an EPMD answer
    /// could still come from the previous process.
    ///
    /// @throws AssertionError if the peer exits, or does not answer
    public void awaitHttp() {
        await(() -> host.api("peers"));
    }

    private void await(Action answer) {
        try {
            eventually()
                    .untilAsserted(() -> {
                        if (process.isAlive()) {
                            answer.run();
                        }
                    });
        } catch (ConditionTimeoutException silent) {
            throw new AssertionError(silent.getMessage() + ", its log: " + logged(), silent);
        }
        if (!process.isAlive()) {
            throw new AssertionError("the peer ended: " + logged());
        }
    }

    private String logged() {
        try {
            return log();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String log() throws IOException {
        return Files.readString(host.directory().resolve("log"));
    }

    /// The command line of the peer's process.
    public String commandLine() throws IOException {
        return Files.readString(Path.of("/proc/" + process.pid() + "/cmdline")).replace('\0', ' ');
    }

    /// Sends SIGKILL and waits for its end.
    public void kill() {
        host.kill(process);
    }

    /// Freezes the peer with SIGSTOP. The kernel still accepts connections, but nothing answers.
    public void freeze() {
        host.signal("STOP", process);
    }

    /// Resumes the peer after [#freeze].
    public void thaw() {
        host.signal("CONT", process);
    }

    /// Sends the peer SIGTERM, as a service manager does, and waits for it to exit.
    public void stop() {
        host.signal("TERM", process);
        awaitExit(process);
    }

    /// Restarts the peer with the same configuration and data, after [#kill] or [#stop].
    public void restart() throws IOException {
        ProcessBuilder builder = withApp(host.process(startCommand(host, launcher)));
        builder.environment().put("EPMESH_APP", program.toString());
        process = appendLog(host, builder);
    }

    /// Makes the next [#restart] run the other version of the program.
    public void switchVersion() {
        program = program.equals(APP) ? NEXT : APP;
    }

    /// Restarts the peer with a different kernel boot id, to simulate a reboot.
    public void restartInAnotherBoot() throws IOException {
        Path bootId = host.directory().resolve("boot_id");
        Files.writeString(bootId, UUID.randomUUID() + "\n");
        restartWith(bootId, Path.of("/proc/sys/kernel/random/boot_id"));
    }

    /// Restarts the peer with `file` bind-mounted over `original`.
    public void restartWith(Path file, Path original) throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "sh",
                                "-c",
                                // the mount is private to this process, thanks to `ip netns exec`
                                "mount --bind \"$0\" \"$1\" && shift && exec \"$@\"",
                                file.toString(),
                                original.toString()));
        command.addAll(List.of(startCommand(host, launcher)));
        process = log(host, host.process(command.toArray(String[]::new)));
    }

    /// The peer's current process, which [#restart] replaces.
    public Process process() {
        return process;
    }

    public boolean isRunning() {
        return process.isAlive();
    }

    @Override
    public void close() {
        kill();
    }

    private static Path root(Path below) {
        Path parent = below.getParent();
        return parent == null || Files.exists(below.resolve("bin/epmesh")) ? below : root(parent);
    }
}
