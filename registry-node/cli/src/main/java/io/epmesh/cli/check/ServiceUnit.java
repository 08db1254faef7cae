package io.epmesh.cli.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.api.config.CheckRequest;
import io.epmesh.api.config.Obstacle;
import io.epmesh.base.network.HostPort;
import io.epmesh.base.system.ShellLine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The packaged service under systemd. A rehearsal runs in a temporary copy of its unit.
///
/// The copy is a unit file, which systemd finds without a reload. `systemd-run` would not resolve
/// specifiers such as `%d`, and accepts only some of a unit's settings.
record ServiceUnit(UnitText text) {
    static final String NAME = "epmesh.service";

    private static final String SOCKET = "epmesh.socket";
    private static final Pattern SANDBOX_SYMPTOM =
            Pattern.compile("cannot (read|write)|may not listen|Read-only|denied|[Nn]o such");
    private static final Path RUNTIME_UNITS = Path.of("/run/systemd/system");

    /// The packages leave their advice here when an installation fails.
    private static final Path FAILED = Path.of("/etc/epmesh.failed");

    /// Whether systemd runs, and has a unit for the peer. Any user can find that out.
    static boolean exists() {
        return Files.isDirectory(RUNTIME_UNITS)
                && Stream.of("/etc", "/run", "/usr/local/lib", "/usr/lib", "/lib")
                        .map(it -> Path.of(it, "systemd/system", NAME))
                        .filter(Files::exists)
                        .findFirst()
                        .filter(Files::isRegularFile) // a masked unit is a link to /dev/null
                        .isPresent();
    }

    /// Reads the unit.
    ///
    /// @param launcher the `bin/epmesh` of this program
    /// @throws IOException says why this program cannot rehearse in the unit
    static ServiceUnit read(Path launcher) throws IOException, InterruptedException {
        UnitText text = UnitText.parse(systemctl("cat", NAME));
        if (text.start().filter(it -> isSameFile(it.program(), launcher)).isEmpty()) {
            throw new IOException("its ExecStart is not '%s start'".formatted(launcher));
        }
        for (String name : text.stateDirectories()) {
            Path directory = Path.of("/var/lib", name);
            if (StateOwner.wouldChange(directory, text)) {
                throw new IOException(
                        "systemd would change the owner or the place of %s for that. The next start does so"
                                .formatted(directory));
            }
        }
        return new ServiceUnit(text);
    }

    /// Whether the unit's command line names a file.
    boolean names(Path file) {
        return Stream.of(text.start().orElseThrow().arguments().split("[\\s=\"']+", -1))
                .filter(it -> it.startsWith("/"))
                .anyMatch(it -> isSameFile(Path.of(it), file));
    }

    static boolean isSameFile(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException missing) {
            return false;
        }
    }

    boolean isRunning() throws IOException, InterruptedException {
        return property(NAME, "ActiveState").equals("active");
    }

    boolean holdsSocket() throws IOException, InterruptedException {
        return property(SOCKET, "ActiveState").equals("active");
    }

    /// Where the socket unit listens for the peer's EPMD server, or will after its start.
    static List<InetSocketAddress> sockets() throws IOException, InterruptedException {
        return property(SOCKET, "Listen")
                .lines()
                .flatMap(it -> HostPort.parseAddress(it.replaceFirst(" .*", "")).stream())
                .toList();
    }

    /// Rehearses a start with the unit's user, sandbox, environment and flags.
    List<Obstacle> rehearse(CheckRequest request) throws IOException, InterruptedException {
        List<Obstacle> found = new ArrayList<>();
        try (RehearsalFiles files = RehearsalFiles.create(Path.of("/run"), request)) {
            found.addAll(run(files));
        }
        if (found.stream()
                .anyMatch(it -> !it.isWarning() && SANDBOX_SYMPTOM.matcher(it.text()).find())) {
            found.add(
                    warning(
                            "the check ran in this unit's sandbox. As packaged, that hides /home and /tmp, and allows writes only in /var/lib/epmesh. 'systemctl edit epmesh' can add ReadWritePaths= or capabilities"));
        }
        unmetCondition().ifPresent(found::add);
        if (text.hasPreparation()) {
            found.add(warning("not checked: ExecStartPre, whose commands were not run"));
        }
        if (property(NAME, "NeedDaemonReload").equals("yes")) {
            found.add(
                    warning(
                            "not checked: the latest changes to its files. Run 'systemctl daemon-reload',"
                                    + " and check again"));
        }
        return found;
    }

    private List<Obstacle> run(RehearsalFiles files) throws IOException, InterruptedException {
        String ending =
                start(files, text.rehearsal(files.input(), files.output()))
                        .orElse("it printed nothing");
        try {
            return files.obstacles(ending);
        } catch (IOException e) {
            return List.of(error("epmesh cannot run with this unit's settings: " + e.getMessage()));
        }
    }

    /// Lets systemd test the unit's assertions and conditions. A failed upgrade leaves one false.
    private Optional<Obstacle> unmetCondition() throws IOException, InterruptedException {
        try (RehearsalFiles files =
                RehearsalFiles.create(Path.of("/run"), CheckRequest.of(Optional.empty()))) {
            var _ = start(files, text.conditionTest(files.output()));
            if (Files.size(files.output()) > 0) {
                return Optional.empty();
            }
        }
        String advice = Files.exists(FAILED) ? ". " + Files.readString(FAILED).strip() : "";
        return Optional.of(
                error(
                        "systemd would not start it, because of its %s%s"
                                .formatted(String.join(" or ", text.conditions()), advice)));
    }

    /// Runs a temporary unit to its end. Returns the reason if it has failed.
    private static Optional<String> start(RehearsalFiles files, String unitText)
            throws IOException, InterruptedException {
        Path unit = files.writeUnit(RUNTIME_UNITS, unitText);
        String name = String.valueOf(unit.getFileName());
        try {
            systemctl("start", name);
            return Optional.empty();
        } catch (IOException failed) {
            if (property(name, "ActiveState").equals("failed")) {
                systemctl("reset-failed", name);
            }
            return Optional.of(
                    failed.getMessage() + " See " + ShellLine.advice("journalctl -u", name));
        } finally {
            Files.deleteIfExists(unit);
        }
    }

    private static Obstacle error(String text) {
        return new Obstacle(Obstacle.Kind.ERROR, "", NAME + ": " + text);
    }

    static Obstacle warning(String text) {
        return new Obstacle(Obstacle.Kind.WARNING, NAME, text);
    }

    private static String property(String unit, String name)
            throws IOException, InterruptedException {
        return systemctl("show", "--value", "--property=" + name, unit).strip();
    }

    private static String systemctl(String... arguments) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(
                        Stream.concat(Stream.of("systemctl"), Stream.of(arguments)).toList());
        builder.environment().put("SYSTEMD_COLORS", "0");
        builder.environment().put("SYSTEMD_URLIFY", "0");
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(
                    "'systemctl %s' failed: %s"
                            .formatted(arguments[0], output.lines().findFirst().orElse("")));
        }
        return output;
    }
}
