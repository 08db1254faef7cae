package io.epmesh.api.config;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// Checks whether a directory can be trusted when its path was reported by the process on the EPMD
/// port. While no peer runs, any local user can listen on that port and report a directory under
/// their control.
public final class DirectoryTrust {
    /// Trusted without further checks, because only root can create this directory.
    private static final Path SYSTEM_DATA_DIR = Path.of("/var/lib/epmesh");

    private DirectoryTrust() {}

    /// {@return the reason why someone other than root and the current user could control the files
    /// in a directory; empty if nobody can} All ancestors are checked, because the owner of a link
    /// or directory in the path can replace everything below it.
    ///
    /// @param directory an absolute path, which need not exist
    public static Optional<String> untrustedReason(Path directory) throws IOException {
        if (directory.startsWith(SYSTEM_DATA_DIR) && directory.equals(directory.normalize())) {
            return Optional.empty();
        }
        Path nearest = withAncestors(directory).filter(Files::exists).findFirst().orElseThrow();
        List<String> trusted = List.of("root", System.getProperty("user.name"));
        for (Path each :
                Stream.concat(withAncestors(directory), withAncestors(nearest.toRealPath()))
                        .toList()) {
            String owner = Files.getOwner(each, NOFOLLOW_LINKS).getName();
            if (!trusted.contains(owner)) {
                return Optional.of("%s belongs to the user %s".formatted(each, owner));
            }
        }
        return Files.getPosixFilePermissions(nearest).contains(PosixFilePermission.OTHERS_WRITE)
                ? Optional.of("every user can write " + nearest)
                : Optional.empty();
    }

    /// A path and its parents, as far as they exist.
    private static Stream<Path> withAncestors(Path path) {
        return Stream.iterate(path, Objects::nonNull, Path::getParent)
                .filter(it -> Files.exists(it, NOFOLLOW_LINKS));
    }
}
