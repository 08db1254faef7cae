package io.epmesh.daemon;

import static io.epmesh.api.config.ConfigurationKey.DATA_DIR;
import static io.epmesh.api.config.ConfigurationKey.GOSSIP_ADDRESS;
import static io.epmesh.api.config.ConfigurationKey.GOSSIP_PLUGINS;
import static io.epmesh.api.config.ConfigurationKey.GOSSIP_PORT;
import static io.epmesh.api.config.ConfigurationKey.GOSSIP_STACK;
import static io.epmesh.api.config.ConfigurationKey.JOIN;
import static io.epmesh.api.config.ConfigurationKey.JOIN_PASSWORD_FILE;
import static io.epmesh.api.config.ConfigurationKey.KEY_FILE;
import static io.epmesh.api.config.ConfigurationKey.LOG_FILE;
import static io.epmesh.api.config.ConfigurationKey.OPERATOR_FILE;
import static io.epmesh.api.config.ConfigurationKey.TAKEOVER;

import io.epmesh.api.config.AddressSelector;
import io.epmesh.api.config.CheckRequest;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.ListenCheck;
import io.epmesh.api.config.NextStart;
import io.epmesh.api.config.Obstacle;
import io.epmesh.api.config.Obstacle.Kind;
import io.epmesh.api.config.Operator;
import io.epmesh.api.config.Secrets;
import io.epmesh.api.config.Setting;
import io.epmesh.api.config.SocketOverride;
import io.epmesh.base.files.FileErrors;
import io.epmesh.core.adoption.TakeoverCheck;
import io.epmesh.core.log.DaemonLog;
import io.epmesh.core.mesh.DataDirectory;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.discovery.JdbcTransactions;
import io.epmesh.gossip.discovery.JoinProblem;
import io.epmesh.gossip.discovery.JoinTarget;
import io.epmesh.gossip.discovery.NetworkSettings;
import io.epmesh.gossip.jgroups.DefaultNetwork;
import io.epmesh.gossip.stack.StackRehearsal;
import io.epmesh.gossip.stack.StackSettings;
import io.epmesh.gossip.transport.KeySource;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Goes through the steps of a start with the peer's own code, and with the rights and the
/// environment of this process. It listens on no port, joins nothing and leaves no file. Unlike a
/// start, it continues after an error.
public final class Rehearsal {
    private static final Duration DNS_TIMEOUT = Duration.ofSeconds(10);

    private final Configuration next;
    private final List<Obstacle> found = new ArrayList<>();

    private interface Step {
        void run() throws IOException, SQLException, ConfigurationException;
    }

    private Rehearsal(Configuration next) {
        this.next = next;
    }

    /// Finds what would keep a peer from starting, gossiping or writing.
    ///
    /// @param flags those of `epmesh start`
    /// @param config its configuration file
    public static List<Obstacle> run(
            Map<ConfigurationKey, String> flags,
            Optional<Path> config,
            Map<String, String> environment,
            CheckRequest request)
            throws InterruptedException {
        JvmDefaults.apply();
        if (request.draft().isEmpty() && config.filter(Rehearsal::isUnreadable).isPresent()) {
            String text =
                    "this user cannot read %s. Correct its mode, or that of its directory"
                            .formatted(config.get());
            return List.of(new Obstacle(Kind.DENIED, "", text));
        }
        NextStart start = NextStart.read(flags, config, environment, request);
        List<Obstacle> all = new ArrayList<>();
        start.errors().forEach(it -> all.add(new Obstacle(Kind.ERROR, "", it)));
        if (request.draft().filter(it -> isUnreadable(it.file())).isPresent()) {
            String text =
                    "not checked: whether this user can read the file once it is installed. It"
                            + " cannot read "
                            + request.draft().get().file();
            all.add(new Obstacle(Kind.WARNING, "", text));
        }
        if (start.configuration().isPresent()) {
            List<String> replaced = start.invalid().stream().map(ConfigurationKey::key).toList();
            new Rehearsal(start.configuration().get())
                    .steps(config, request).stream()
                            .filter(it -> !replaced.contains(it.subject()))
                            .forEach(all::add);
        }
        return List.copyOf(all);
    }

    private List<Obstacle> steps(Optional<Path> config, CheckRequest request)
            throws InterruptedException {
        next.logFile().ifPresent(it -> log(it, config));
        next.gossip().key().ifPresent(this::key);
        next.operatorFile().ifPresent(it -> attempt(OPERATOR_FILE, it, () -> Operator.read(it)));
        attempt(DATA_DIR, next.dataDir(), () -> DataDirectory.check(next.dataDir()));
        for (Setting setting : next.settings()) {
            if (AddressSelector.lacksMatch(setting)) {
                String text = "this host has no address in " + setting.value();
                found.add(new Obstacle(Kind.ERROR, setting.key(), text));
            }
        }
        if (next.takeover() && next.epmd().port() == 0) { // its other rules would bind ports
            TakeoverCheck.obstacle(next).ifPresent(it -> add(Kind.ERROR, TAKEOVER, it));
        }
        password();
        Optional<ListenCheck.Port> ofStack = Optional.empty();
        if (next.gossip().stack().isPresent()) {
            ofStack = stack(next.gossip().stack().get());
        } else {
            next.gossip().join().forEach(this::join);
            path(GOSSIP_PLUGINS)
                    .ifPresent(
                            _ -> add(Kind.WARNING, GOSSIP_PLUGINS, "the default stack ignores it"));
        }
        found.addAll(ListenCheck.obstacles(next, ofStack, request));
        for (Obstacle it : SocketOverride.of(next, request.unitSockets())) {
            // A file that is not installed may be meant for a second peer, which has its own port.
            Kind kind = request.draft().isPresent() ? Kind.WARNING : Kind.ERROR;
            found.add(new Obstacle(kind, it.subject(), it.text()));
        }
        String omitted = System.getProperty("epmesh.omitted", "").strip();
        if (!omitted.isEmpty()) {
            String text =
                    "not checked: %s, because the running peer may use the same files or ports"
                            .formatted(omitted);
            found.add(new Obstacle(Kind.WARNING, "EPMESH_JAVA_OPTIONS", text));
        }
        return found;
    }

    private void log(Path file, Optional<Path> config) {
        // Opening a pipe could block, and /dev/stdout is another file in each process.
        if (Files.exists(file)
                && !Files.isDirectory(file)
                && (!Files.isRegularFile(file)
                        || file.startsWith("/dev/stdout")
                        || file.startsWith("/dev/stderr"))) {
            add(Kind.WARNING, LOG_FILE, "not checked: %s is not a regular file".formatted(file));
            return;
        }
        attempt(
                LOG_FILE,
                file,
                () -> {
                    Secrets.refuseAsLog(next, config);
                    DaemonLog.check(file);
                });
    }

    private void key(KeySource source) {
        switch (source) {
            case KeySource.File(Path file) -> attempt(KEY_FILE, file, source::read);
            case KeySource.Pipe _ ->
                    add(Kind.WARNING, KEY_FILE, "not checked: a pipe can be read only once");
            case KeySource.Variable variable when variable.value().isEmpty() ->
                    add(Kind.WARNING, KEY_FILE, "not checked: only the running peer has the key");
            case KeySource.Variable _ ->
                    failure(source::read)
                            .ifPresent(it -> add(Kind.ERROR, KEY_FILE, it.getMessage()));
        }
    }

    private void password() {
        Optional<Path> file = path(JOIN_PASSWORD_FILE);
        if (file.isEmpty()) {
            return;
        }
        Step read = () -> JdbcTransactions.password(file.get());
        if (next.gossip().stack().isEmpty()
                && next.gossip().join().stream().anyMatch(JoinTarget.Database.class::isInstance)) {
            attempt(JOIN_PASSWORD_FILE, file.get(), read);
        } else { // the peer does not read it
            failure(read).ifPresent(it -> add(Kind.WARNING, JOIN_PASSWORD_FILE, it.getMessage()));
        }
    }

    private void join(JoinTarget target) {
        if (target instanceof JoinTarget.Database) {
            add(Kind.WARNING, JOIN, "not checked: whether %s answers".formatted(target.label()));
        } else if (target instanceof JoinTarget.Directory directory) {
            // With further targets, the peer can still find its mesh.
            Kind kind =
                    next.gossip().join().size() > 1
                            ? Kind.WARNING
                            : kind(isUnwritable(directory.path()));
            DefaultNetwork.check(directory, next.gossip().meshName())
                    .ifPresent(it -> add(kind, JOIN, it.target() + ": " + text(it)));
        }
    }

    /// Returns the port that the stack would open.
    private Optional<ListenCheck.Port> stack(StackSettings stack) throws InterruptedException {
        Configuration.Gossip gossip = next.gossip();
        var place = new NetworkSettings.Place(gossip.address(), gossip.port(), gossip.advertised());
        NetworkSettings settings =
                new NetworkSettings(
                        gossip.meshName(),
                        new PeerId(0, 0),
                        0,
                        () -> place,
                        new NetworkSettings.Join(gossip.join(), Optional.empty()),
                        gossip.key());
        return switch (StackRehearsal.of(stack, settings, DNS_TIMEOUT)) {
            case StackRehearsal.Failed(JoinProblem problem) -> {
                boolean isDenied = problem.text().contains("Permission denied");
                add(kind(isDenied), GOSSIP_STACK, text(problem));
                yield Optional.empty();
            }
            case StackRehearsal.Built(
                            InetSocketAddress at,
                            boolean isUdp,
                            List<String> servers) -> {
                for (String server : servers) {
                    add(Kind.WARNING, GOSSIP_STACK, "not checked: whether " + server + " answers");
                }
                yield Optional.of(
                        new ListenCheck.Port(
                                at.getPort() == gossip.port() ? GOSSIP_PORT : GOSSIP_STACK,
                                at.getAddress().equals(gossip.address())
                                        ? GOSSIP_ADDRESS
                                        : GOSSIP_STACK,
                                at,
                                isUdp));
            }
        };
    }

    private static String text(JoinProblem problem) {
        return problem.text() + ": " + problem.advice();
    }

    /// The value of a key that is either an absolute path or `none`.
    private Optional<Path> path(ConfigurationKey key) {
        return Optional.of(Path.of(next.value(key))).filter(Path::isAbsolute);
    }

    /// Runs a step that uses a file or a directory, and records its failure.
    private void attempt(ConfigurationKey key, Path path, Step step) {
        failure(step)
                .ifPresent(e -> {
                    boolean isDenied =
                            isUnreadable(path)
                                    || e.getCause() instanceof AccessDeniedException
                                    || (key == LOG_FILE && isUnwritable(path));
                    add(kind(isDenied), key, e.getMessage());
                });
    }

    private static Optional<Exception> failure(Step step) {
        try {
            step.run();
            return Optional.empty();
        } catch (IOException | SQLException | ConfigurationException e) {
            return Optional.of(e);
        }
    }

    private static Kind kind(boolean isDenied) {
        return isDenied ? Kind.DENIED : Kind.ERROR;
    }

    private static boolean isUnreadable(Path path) {
        return FileErrors.isInaccessible(path) || (Files.exists(path) && !Files.isReadable(path));
    }

    private static boolean isUnwritable(Path path) {
        return FileErrors.isInaccessible(path) || (Files.exists(path) && !Files.isWritable(path));
    }

    private void add(Kind kind, ConfigurationKey key, @Nullable String message) {
        found.add(Obstacle.of(kind, key, String.valueOf(message)));
    }
}
