package io.epmesh.doctor;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.Operator;
import io.epmesh.api.config.PeerUser;
import io.epmesh.api.disk.DataModes;
import io.epmesh.base.files.FileErrors;
import io.epmesh.base.system.ShellLine;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.gossip.journal.Identity;
import io.epmesh.gossip.transport.KeySource;
import io.epmesh.gossip.transport.MeshKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.Optional;

/// Checks the files that the peer's configuration names. Not thread-safe.
///
/// The command and the peer may run as different users. While the peer runs, a file that this user
/// cannot read is therefore not reported as a failure.
///
/// @param running the peer's id, if it runs
record HostFiles(Configuration configuration, Optional<String> running, CheckResults results) {
    void run() {
        running.ifPresentOrElse(this::dataDirectoryOf, this::dataDirectory);
        modes();
        configuration.operatorFile().ifPresent(this::operatorFile);
        configuration.gossip().key().ifPresent(this::key);
    }

    /// Checks whether the next start could use the directory.
    private void dataDirectory() {
        Path directory = configuration.dataDir();
        if (FileErrors.isInaccessible(directory)) {
            notChecked("data-dir", directory);
        } else if (!Files.isDirectory(directory)) {
            results.ok("data-dir", directory + " does not exist yet");
        } else if (!Files.isWritable(directory)) {
            results.wrong(
                    "data-dir",
                    "this user cannot write " + directory,
                    "without it a restart loses names, and mappings are refused: chown it to the"
                            + " peer's user, or run this command as that user");
        } else {
            results.ok("data-dir", directory + " can be written");
        }
    }

    /// Checks that the running peer uses its data directory, by comparing its id with the stored
    /// id. A peer that cannot use the directory runs anyway, with a new id at each start.
    private void dataDirectoryOf(String peer) {
        Path directory = configuration.dataDir();
        String advice =
                "the peer runs without it, so a restart loses names, and mappings are refused:"
                        + " check its log, then make room or chown -R the directory to its user";
        try {
            Optional<String> stored = Identity.storedPeer(directory).map(Object::toString);
            if (stored.filter(peer::equals).isPresent()) {
                results.ok("data-dir", "the peer uses " + directory);
            } else if (stored.isEmpty() && FileErrors.isUnreadable(directory)) {
                notChecked("data-dir", directory);
            } else {
                results.wrong("data-dir", "the peer does not use " + directory, advice);
            }
        } catch (IOException unreadable) {
            if (FileErrors.isUnreadable(directory.resolve("identity"))) {
                notChecked("data-dir", directory);
            } else {
                results.wrong("data-dir", String.valueOf(unreadable.getMessage()), advice);
            }
        }
    }

    /// Reports permissions in the data directory that are too wide. Without `node-tls` this is only
    /// a note: the directory then holds no code and no secret, and container volumes are often open
    /// to all users.
    private void modes() {
        try {
            for (DataModes.Excess excess : DataModes.excesses(configuration.dataDir())) {
                String advice =
                        "other users must not change the peer's files or read the nodes' key: chmod"
                                + " %04o %s"
                                        .formatted(excess.wanted(), ShellLine.quote(excess.file()));
                boolean isOk = !configuration.nodeTls();
                results.add(new CheckResult("data-dir", isOk, excess.toString(), advice));
            }
        } catch (IOException e) {
            results.failed(
                    "data-dir", "the modes of its files were not checked: " + e, "check the disk");
        }
    }

    private void operatorFile(Path file) {
        try {
            var _ = Operator.read(file);
            checkReadableByPeer(
                    "operator-file",
                    file,
                    "holds a token",
                    "chgrp it to a group of that user, and chmod g+r");
        } catch (IOException e) {
            reportReadFailure(
                    "operator-file",
                    file,
                    e,
                    "create it with '(umask 077; head -c 32 /dev/urandom | base64 > FILE)', and let only the peer's user and group read it");
        }
    }

    private void key(KeySource source) {
        switch (source) {
            case KeySource.File(Path file) -> key(file);
            case KeySource.Pipe _ ->
                    results.skipped("key-file", "not checked: a pipe can be read only once", "");
            case KeySource.Variable _ when running.isPresent() ->
                    results.ok("key-file", "the peer has its key from a variable or a pipe");
            case KeySource.Variable variable -> {
                try {
                    var _ = variable.read();
                    results.ok("key-file", variable.name() + " holds a valid key");
                } catch (IOException e) {
                    results.wrong(
                            "key-file", String.valueOf(e.getMessage()), "correct the variable");
                }
            }
        }
    }

    private void key(Path file) {
        try {
            var _ = MeshKey.read(file);
            checkReadableByPeer("key-file", file, "holds a valid key", "chown it to that user");
            checkGroup(file);
        } catch (IOException e) {
            reportReadFailure(
                    "key-file",
                    file,
                    e,
                    "make sure that the peer's user can read it; if there is none, copy it from"
                            + " another host of the mesh, or create one: 'epmesh keys new FILE'");
        }
    }

    /// The users of nodes join the token's group, and must not get the key with it.
    private void checkGroup(Path key) throws IOException {
        Optional<Path> token = configuration.operatorFile().filter(Files::exists);
        Optional<GroupPrincipal> group = readingGroup(key);
        if (group.isPresent() && token.isPresent() && group.equals(readingGroup(token.get()))) {
            results.wrong(
                    "key-file",
                    "the group %s can read both %s and the token, so whoever may make changes has"
                                    .formatted(group.get().getName(), key)
                            + " the key too",
                    "make the peer's user the key's owner with chown, and run "
                            + ShellLine.advice("chmod 600", key));
        }
    }

    private static Optional<GroupPrincipal> readingGroup(Path file) throws IOException {
        PosixFileAttributes attributes = Files.readAttributes(file, PosixFileAttributes.class);
        return Optional.of(attributes.group())
                .filter(_ -> attributes.permissions().contains(PosixFilePermission.GROUP_READ));
    }

    /// Checks that the peer's user can read the key file or token file, since this command may run
    /// as root. A running peer is affected too: it reloads a changed key, and needs both files at
    /// its next start.
    private void checkReadableByPeer(String step, Path file, String text, String cure)
            throws IOException {
        Optional<UserPrincipal> user = PeerUser.of(configuration.dataDir()).map(PeerUser::user);
        if (user.isPresent() && PeerUser.isOnlyForRoot(file)) {
            results.wrong(
                    step,
                    "%s cannot be read by %s, the owner of data-dir".formatted(file, user.get()),
                    cure);
        } else {
            results.ok(step, file + " " + text);
        }
    }

    private void reportReadFailure(String step, Path file, IOException reason, String advice) {
        if (running.isPresent() && FileErrors.isUnreadable(file)) {
            notChecked(step, file);
        } else {
            String text = String.valueOf(reason.getMessage());
            results.wrong(
                    step,
                    text.startsWith(step + ": ") ? text.substring(step.length() + 2) : text,
                    FileErrors.isUnreadable(file)
                            ? "let the peer's user read it, and repeat this check with sudo"
                            : advice);
        }
    }

    private void notChecked(String step, Path file) {
        results.skipped(step, "not checked: this user cannot read " + file, "");
    }
}
