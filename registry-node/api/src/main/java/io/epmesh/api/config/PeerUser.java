package io.epmesh.api.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.Optional;

/// The user that runs the peer, for checks that run as root and so can open every file themselves.
public record PeerUser(UserPrincipal user, GroupPrincipal group) {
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
}
