package io.epmesh.api.config;

import io.epmesh.base.files.FileErrors;
import io.epmesh.gossip.transport.KeySource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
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

    private FileCheck(Configuration configuration) {
        this.configuration = configuration;
    }

    /// @param config the file from which the configuration was read
    public static List<Obstacle> obstacles(Configuration configuration, Optional<Path> config) {
        FileCheck check = new FileCheck(configuration);
        // A pipe is left out, because it can be read only once.
        configuration
                .gossip()
                .key()
                .filter(it -> !(it instanceof KeySource.Pipe))
                .ifPresent(check::key);
        configuration.operatorFile().ifPresent(check::token);
        check.dataDirectory();
        configuration.logFile().ifPresent(it -> check.log(it, config));
        check.input(ConfigurationKey.JOIN_PASSWORD_FILE, "file", Files::isRegularFile);
        check.input(ConfigurationKey.GOSSIP_STACK, "file", Files::isRegularFile);
        check.input(ConfigurationKey.GOSSIP_PLUGINS, "directory", Files::isDirectory);
        return check.found;
    }

    /// Finds a file that root can read, but the peer cannot. The peer's user is taken to be the
    /// owner of the data directory.
    ///
    /// @return that user; empty if it can read the file, or this program does not run as root
    public static Optional<UserPrincipal> excludedUser(Path file, Path dataDir) throws IOException {
        PosixFileAttributeView view =
                Files.getFileAttributeView(file, PosixFileAttributeView.class);
        if (view == null
                || !System.getProperty("user.name").equals("root")
                || !Files.isDirectory(dataDir)) {
            return Optional.empty();
        }
        PosixFileAttributes attributes = view.readAttributes();
        boolean isShared =
                attributes.permissions().contains(PosixFilePermission.OTHERS_READ)
                        || (attributes.permissions().contains(PosixFilePermission.GROUP_READ)
                                && !attributes.group().getName().equals("root"));
        boolean isOnlyForRoot = attributes.owner().getName().equals("root") && !isShared;
        return Optional.of(Files.getOwner(dataDir))
                .filter(user -> isOnlyForRoot && !user.equals(attributes.owner()));
    }

    private void key(KeySource source) {
        try {
            var _ = source.read();
            source.file().ifPresent(it -> readableByPeer(ConfigurationKey.KEY_FILE, it));
        } catch (IOException e) {
            found.add(Obstacle.of(ConfigurationKey.KEY_FILE, e));
        }
    }

    private void token(Path file) {
        try {
            var _ = Operator.read(file);
            readableByPeer(ConfigurationKey.OPERATOR_FILE, file);
        } catch (IOException e) {
            found.add(Obstacle.of(ConfigurationKey.OPERATOR_FILE, e));
        }
    }

    /// A start creates the directory and its missing parents.
    private void dataDirectory() {
        Path existing = configuration.dataDir();
        while (!Files.exists(existing, LinkOption.NOFOLLOW_LINKS) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        writableDirectory(ConfigurationKey.DATA_DIR, existing);
    }

    private void log(Path file, Optional<Path> config) {
        ConfigurationKey key = ConfigurationKey.LOG_FILE;
        if (!Files.exists(file)) {
            writableDirectory(key, Objects.requireNonNullElse(file.getParent(), file));
        } else if (Files.isDirectory(file)) {
            add(key, "%s is a directory (expected: a file, or none)".formatted(file));
        } else if (!Files.isWritable(file)) {
            cannot("write", key, file);
        }
        try {
            Secrets.refuseAsLog(configuration, config);
        } catch (ConfigurationException | IOException e) {
            found.add(Obstacle.of(key, e));
        }
    }

    private void writableDirectory(ConfigurationKey key, Path directory) {
        if (!Files.isDirectory(directory)) {
            add(key, "%s: no such directory".formatted(directory));
        } else if (!Files.isWritable(directory)) {
            cannot("write", key, directory);
        }
    }

    /// Checks a key whose value is a path if it is absolute, and otherwise a word such as `none`.
    private void input(ConfigurationKey key, String kind, Predicate<Path> isOfKind) {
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

    private void readableByPeer(ConfigurationKey key, Path file) {
        try {
            excludedUser(file, configuration.dataDir())
                    .ifPresent(user ->
                            add(
                                    key,
                                    ("%s cannot be read by %s, the owner of data-dir. Use chgrp to"
                                                    + " give it a group of that user, and chmod g+r")
                                            .formatted(file, user)));
        } catch (IOException e) {
            add(key, "%s: %s".formatted(file, FileErrors.reason(e)));
        }
    }

    private void cannot(String verb, ConfigurationKey key, Path path) {
        add(
                key,
                "this user cannot %s %s. Correct its owner or mode, or check as the peer's user"
                        .formatted(verb, path));
    }

    private void add(ConfigurationKey key, String text) {
        found.add(new Obstacle(key, text));
    }
}
