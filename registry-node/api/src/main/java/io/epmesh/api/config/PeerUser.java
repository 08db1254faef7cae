package io.epmesh.api.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The user that runs the peer, for checks that run as root and so can open every file themselves.
public record PeerUser(UserPrincipal user, GroupPrincipal group) {
    /// The exit code with which the test reports a denial. `setpriv` fails with others.
    private static final int DENIED = 3;

    /// {@return the owner of a data directory} Empty if that is root, if the directory does not
    /// exist, or if this program does not run as root.
    public static Optional<PeerUser> of(Path dataDir) {
        if (!System.getProperty("user.name").equals("root")) {
            return Optional.empty();
        }
        try {
            PosixFileAttributes owner = Files.readAttributes(dataDir, PosixFileAttributes.class);
            return Optional.of(new PeerUser(owner.owner(), owner.group()))
                    .filter(it -> !it.user.getName().equals("root"));
        } catch (IOException | UnsupportedOperationException noOwner) {
            return Optional.empty();
        }
    }

    /// Whether a file's own mode lets only root read it.
    public static boolean isOnlyForRoot(Path file) throws IOException {
        PosixFileAttributes attributes = Files.readAttributes(file, PosixFileAttributes.class);
        boolean isShared =
                attributes.permissions().contains(PosixFilePermission.OTHERS_READ)
                        || (attributes.permissions().contains(PosixFilePermission.GROUP_READ)
                                && !attributes.group().getName().equals("root"));
        return attributes.owner().getName().equals("root") && !isShared;
    }

    boolean mayRead(Path file) throws IOException, InterruptedException {
        Optional<Boolean> tested = test("-r", file);
        return tested.isPresent() ? tested.get() : !isOnlyForRoot(file);
    }

    boolean mayWrite(Path file) throws InterruptedException {
        return test("-w", file).orElse(true);
    }

    /// Lets the kernel decide, which also knows parent directories, groups and access lists.
    ///
    /// @return empty if the system cannot run a program as the user
    private Optional<Boolean> test(String flag, Path file) throws InterruptedException {
        List<String> command = new ArrayList<>(List.of("setpriv", "--init-groups"));
        command.addAll(List.of("--reuid=" + user.getName(), "--regid=" + group.getName()));
        command.addAll(
                List.of("sh", "-c", "test \"$0\" \"$1\" || exit " + DENIED, flag, "" + file));
        try {
            int exitCode =
                    new ProcessBuilder(command)
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor();
            return exitCode == 0 || exitCode == DENIED
                    ? Optional.of(exitCode == 0)
                    : Optional.empty();
        } catch (IOException noSetpriv) {
            return Optional.empty();
        }
    }
}
