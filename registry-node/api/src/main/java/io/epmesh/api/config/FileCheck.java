package io.epmesh.api.config;

import io.epmesh.base.files.FileErrors;
import io.epmesh.gossip.transport.KeySource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/// Checks the files and directories that a configuration names, with the readers that a start uses.
/// It changes nothing.
public final class FileCheck {
    private final Configuration configuration;
    private final List<Obstacle> found = new ArrayList<>();

    private final Optional<PeerUser> peerUser;

    private FileCheck(Configuration configuration, Optional<PeerUser> peerUser) {
        this.configuration = configuration;
        this.peerUser = peerUser;
    }

    /// Finds the files of `next` that its peer could not use.
    ///
    /// @param config the file from which `next` was read
    /// @param running the configuration of the peer that `next` would replace
    public static List<Obstacle> obstacles(
            Configuration next, Optional<Path> config, Optional<Configuration> running)
            throws InterruptedException {
        Optional<PeerUser> user =
                PeerUser.of(next.dataDir())
                        .or(() -> running.flatMap(it -> PeerUser.of(it.dataDir())));
        FileCheck check = new FileCheck(next, user);
        check.key();
        check.token();
        check.dataDirectory();
        if (next.logFile().isPresent()) {
            check.log(next.logFile().get(), config);
        }
        check.input(ConfigurationKey.JOIN_PASSWORD_FILE, "file", Files::isRegularFile);
        check.input(ConfigurationKey.GOSSIP_STACK, "file", Files::isRegularFile);
        check.input(ConfigurationKey.GOSSIP_PLUGINS, "directory", Files::isDirectory);
        return check.found;
    }

    /// Leaves out a pipe, which can be read only once.
    private void key() throws InterruptedException {
        KeySource source = configuration.gossip().key().orElse(null);
        if (source == null || source instanceof KeySource.Pipe) {
            return;
        }
        try {
            var _ = source.read();
            if (source instanceof KeySource.File(Path file)) {
                readableByPeer(ConfigurationKey.KEY_FILE, file);
            }
        } catch (IOException e) {
            boolean isDenied = source instanceof KeySource.File(Path file) && isDenied(file);
            add(Obstacle.of(ConfigurationKey.KEY_FILE, e), isDenied);
        }
    }

    private void token() throws InterruptedException {
        if (configuration.operatorFile().isEmpty()) {
            return;
        }
        try {
            var _ = Operator.read(configuration.operatorFile().get());
            readableByPeer(ConfigurationKey.OPERATOR_FILE, configuration.operatorFile().get());
        } catch (IOException e) {
            Path file = configuration.operatorFile().get();
            add(Obstacle.of(ConfigurationKey.OPERATOR_FILE, e), isDenied(file));
        }
    }

    private static boolean isDenied(Path file) {
        return !Files.isReadable(file) && !Files.notExists(file);
    }

    /// A start creates the directory and its missing parents.
    private void dataDirectory() throws InterruptedException {
        Path existing = configuration.dataDir();
        while (!Files.exists(existing, LinkOption.NOFOLLOW_LINKS) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        writableDirectory(ConfigurationKey.DATA_DIR, existing);
    }

    private void log(Path file, Optional<Path> config) throws InterruptedException {
        ConfigurationKey key = ConfigurationKey.LOG_FILE;
        if (!Files.exists(file)) {
            writableDirectory(key, Objects.requireNonNullElse(file.getParent(), file));
        } else if (Files.isDirectory(file)) {
            add(key, "%s is a directory (expected: a file, or none)".formatted(file));
        } else {
            writable(key, file);
        }
        try {
            Secrets.refuseAsLog(configuration, config);
        } catch (ConfigurationException | IOException e) {
            found.add(Obstacle.of(key, e));
        }
    }

    private void writableDirectory(ConfigurationKey key, Path directory)
            throws InterruptedException {
        if (!Files.isDirectory(directory) && !FileErrors.isInaccessible(directory)) {
            add(key, "%s: no such directory".formatted(directory));
        } else {
            writable(key, directory);
        }
    }

    private void writable(ConfigurationKey key, Path path) throws InterruptedException {
        if (!Files.isWritable(path)) {
            cannot("write", key, path);
        } else if (peerUser.isPresent() && !peerUser.get().mayWrite(path)) {
            peerCannot("write", key, path);
        }
    }

    /// Checks a key whose value is a path if it is absolute, and otherwise a word such as `none`.
    private void input(ConfigurationKey key, String kind, Predicate<Path> isOfKind)
            throws InterruptedException {
        Path path = Path.of(configuration.value(key));
        if (!path.isAbsolute()) {
            return;
        }
        if (!isOfKind.test(path) && !FileErrors.isInaccessible(path)) {
            add(key, "%s: no such %s".formatted(path, kind));
        } else if (!Files.isReadable(path)) {
            cannot("read", key, path);
        } else {
            readableByPeer(key, path);
        }
    }

    private void readableByPeer(ConfigurationKey key, Path file) throws InterruptedException {
        try {
            if (peerUser.isPresent() && !peerUser.get().mayRead(file)) {
                peerCannot("read", key, file);
            }
        } catch (IOException e) {
            add(key, "%s: %s".formatted(file, FileErrors.reason(e)));
        }
    }

    private void peerCannot(String verb, ConfigurationKey key, Path path) {
        add(
                key,
                ("%s, the owner of data-dir, cannot %s %s. Correct its owner or mode, or those of"
                                + " its directory")
                        .formatted(peerUser.orElseThrow().user(), verb, path));
    }

    private void cannot(String verb, ConfigurationKey key, Path path) {
        String text =
                "this user cannot %s %s. Correct its owner or mode, or check as the peer's user"
                        .formatted(verb, path);
        add(new Obstacle(key, text), true);
    }

    /// What root is denied, the peer's user is denied too.
    private void add(Obstacle obstacle, boolean isDenied) {
        boolean isRoot = System.getProperty("user.name").equals("root");
        found.add(new Obstacle(obstacle.key(), obstacle.text(), isDenied && !isRoot));
    }

    private void add(ConfigurationKey key, String text) {
        found.add(new Obstacle(key, text));
    }
}
