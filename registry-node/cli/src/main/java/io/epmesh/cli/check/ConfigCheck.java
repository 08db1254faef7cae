package io.epmesh.cli.check;

import io.epmesh.api.config.CheckRequest;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.Draft;
import io.epmesh.api.config.ListenCheck;
import io.epmesh.api.config.NextStart;
import io.epmesh.api.config.Obstacle;
import io.epmesh.api.config.Obstacle.Kind;
import io.epmesh.api.config.PeerUser;
import io.epmesh.api.config.Setting;
import io.epmesh.cli.terminal.Terminal;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Chooses where a start is rehearsed. For root, that is the packaged unit if there is one, and
/// otherwise a process of the user who owns the data directory. In all other cases the rehearsal
/// runs in this process, and a warning says what it could not see. An instance checks one file.
public final class ConfigCheck {
    /// As long as the packaged unit may take to start.
    static final int TIMEOUT_SECONDS = 90;

    private static final String USER = System.getProperty("user.name");

    private final Terminal terminal;
    private final Rehearser rehearser;
    private final Optional<Path> file;
    private final List<Obstacle> found = new ArrayList<>();

    /// What a check has found.
    ///
    /// @param peer for which peer the findings hold, as the subject of a sentence
    public record Result(String peer, List<Obstacle> obstacles) {}

    /// Prepares the check of a file.
    ///
    /// @param file the configuration file; empty for the one of the service, or for none
    public ConfigCheck(Terminal terminal, Rehearser rehearser, Optional<Path> file) {
        this.terminal = terminal;
        this.rehearser = rehearser;
        this.file = file;
    }

    /// {@return the file that a package's service reads, if it exists}
    public static Optional<Path> packagedFile() {
        return property("epmesh.config").filter(Files::exists);
    }

    /// A path that a package's launcher names.
    private static Optional<Path> property(String name) {
        return Optional.ofNullable(System.getProperty(name)).map(Path::of);
    }

    /// Checks the next start with the file and with this command's environment.
    public Result start() throws InterruptedException {
        return check(Optional.empty());
    }

    /// Checks a restart of the peer at a port, which keeps its flags and its environment.
    public Result restart(int port) throws InterruptedException {
        return check(Optional.of(port));
    }

    private Result check(Optional<Integer> port) throws InterruptedException {
        Optional<Path> config = file.or(() -> port.isEmpty() ? packagedFile() : Optional.empty());
        Optional<Draft> draft;
        try {
            draft = config.isPresent() ? Optional.of(Draft.read(config.get())) : Optional.empty();
        } catch (ConfigurationException e) {
            String text = String.valueOf(e.getMessage());
            return new Result("a peer", List.of(new Obstacle(Kind.ERROR, "", text)));
        }
        Optional<Configuration> next =
                NextStart.read(Map.of(), config, terminal.environment(), CheckRequest.of(draft))
                        .configuration();
        Optional<ReplacedPeer> running = Optional.empty();
        if (port.isPresent()) {
            running = ReplacedPeer.at(port.get(), terminal);
        } else if (next.isPresent()) {
            running = ReplacedPeer.by(next.get(), terminal);
        }
        boolean isPackaged =
                config.flatMap(it -> packagedFile().filter(own -> ServiceUnit.isSameFile(it, own)))
                        .isPresent();
        boolean isOtherPeer =
                running.filter(it -> !it.isService()).isPresent()
                        && (port.isPresent() || !isPackaged);
        Optional<Path> launcher = property("epmesh.launcher");
        boolean isService = launcher.isPresent() && !isOtherPeer && ServiceUnit.exists();
        if (isService) {
            try {
                return new Result(ServiceUnit.NAME, inService(launcher.get(), draft, running));
            } catch (IOException e) {
                found.add(
                        ServiceUnit.warning(
                                "not checked: its user, sandbox and environment, because "
                                        + e.getMessage()));
            }
        }
        List<Setting> overrides =
                (isService || port.isPresent()) && running.isPresent() && next.isPresent()
                        ? running.get().missingFrom(next.get())
                        : List.of();
        boolean isInstalled =
                isPackaged
                        || running.filter(it -> config.filter(it::hasRead).isPresent()).isPresent();
        CheckRequest request =
                new CheckRequest(
                        draft.filter(_ -> !isInstalled),
                        overrides,
                        running.map(ReplacedPeer::ports).orElse(List.of()),
                        running.filter(ReplacedPeer::isService).isPresent(),
                        isService && next.filter(ConfigCheck::hasOwnEpmdVariable).isEmpty()
                                ? socketsOrNone()
                                : List.of());
        // The data directory may not exist yet. The peer's user then owns the previous one.
        List<Path> directories =
                Stream.of(
                                next.map(Configuration::dataDir),
                                running.map(ReplacedPeer::dataDir),
                                Optional.of(Path.of("/var/lib/epmesh")).filter(_ -> isPackaged))
                        .flatMap(Optional::stream)
                        .toList();
        return asOwner(directories, config, request);
    }

    /// Whether this shell chooses the EPMD port or address. The service has another environment.
    private static boolean hasOwnEpmdVariable(Configuration next) {
        return next.settings().stream()
                .anyMatch(it ->
                        it.key().matches("epmd-(port|address)")
                                && it.origin().startsWith("environment"));
    }

    /// Any user can ask systemd for the sockets, but only if D-Bus runs. The check has already said
    /// that it does not cover the unit.
    private static List<InetSocketAddress> socketsOrNone() throws InterruptedException {
        try {
            return ServiceUnit.sockets();
        } catch (IOException noBus) {
            return List.of();
        }
    }

    /// @param byFile the running peer that has the data directory or the port of the checked file
    /// @throws IOException if the rehearsal cannot run in the unit
    private List<Obstacle> inService(
            Path launcher, Optional<Draft> draft, Optional<ReplacedPeer> byFile)
            throws IOException, InterruptedException {
        if (!USER.equals("root")) {
            throw new IOException("that needs root. Repeat the check with sudo");
        }
        ServiceUnit unit = ServiceUnit.read(launcher);
        Optional<Draft> replacement =
                draft.filter(it -> file.isPresent() && !unit.names(it.file()));
        boolean wasRunning = unit.isRunning();
        List<Obstacle> obstacles = inService(unit, replacement, byFile);
        // systemd retries a failed peer, which takes its ports as soon as its file is correct.
        return !wasRunning && unit.isRunning() ? inService(unit, replacement, byFile) : obstacles;
    }

    private List<Obstacle> inService(
            ServiceUnit unit, Optional<Draft> draft, Optional<ReplacedPeer> byFile)
            throws IOException, InterruptedException {
        List<InetSocketAddress> sockets = ServiceUnit.sockets();
        Optional<Integer> port =
                unit.holdsSocket()
                        ? sockets.stream().map(InetSocketAddress::getPort).findFirst()
                        : Optional.empty();
        // After a change of ListenStream, the peer keeps its previous port until the restart.
        Optional<ReplacedPeer> running =
                port.isPresent() && unit.isRunning()
                        ? ReplacedPeer.at(port.get(), terminal).or(() -> byFile)
                        : Optional.empty();
        List<ListenCheck.Port> freed =
                running.stream()
                        .flatMap(it -> it.ports().stream())
                        .filter(it -> it.key() != ConfigurationKey.EPMD_PORT)
                        .toList();
        return unit.rehearse(new CheckRequest(draft, List.of(), freed, port.isPresent(), sockets));
    }

    /// Rehearses as the owner of the first directory that does not belong to root.
    private Result asOwner(List<Path> directories, Optional<Path> config, CheckRequest request)
            throws InterruptedException {
        Optional<PeerUser> user =
                directories.stream().flatMap(it -> PeerUser.of(it).stream()).findFirst();
        if (user.isPresent()) {
            String name = user.get().user().getName();
            try {
                found.addAll(
                        UserRehearsal.run(user.get(), config, terminal.environment(), request));
                return new Result("a peer of the user " + name, found);
            } catch (IOException e) {
                uncheckedUser(name, "this program cannot run as that user: " + e.getMessage());
            }
        } else if (found.isEmpty() && !USER.equals("root")) {
            directories.stream()
                    .filter(Files::exists)
                    .findFirst()
                    .filter(it -> !Files.isWritable(it))
                    .flatMap(ConfigCheck::owner)
                    .filter(it -> !it.equals(USER))
                    .ifPresent(
                            it -> uncheckedUser(it, "that needs root. Repeat the check with sudo"));
        }
        boolean hasPeersRights = found.isEmpty();
        for (Obstacle it : rehearser.run(Map.of(), config, terminal.environment(), request)) {
            found.add(
                    hasPeersRights && it.kind() == Kind.DENIED
                            ? new Obstacle(Kind.ERROR, it.subject(), it.text())
                            : it);
        }
        return new Result("a peer", found);
    }

    private static Optional<String> owner(Path directory) {
        try {
            return Optional.of(Files.getOwner(directory).getName());
        } catch (IOException missing) {
            return Optional.empty();
        }
    }

    private void uncheckedUser(String name, String reason) {
        String text =
                "not checked: the rights of %s, the owner of data-dir, because %s"
                        .formatted(name, reason);
        found.add(new Obstacle(Kind.WARNING, "", text));
    }
}
