package io.epmesh.api.disk;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/// Chooses where temporary files for the `tls` directory are created, so that they inherit the
/// group of that directory.
///
/// Usually the set-group-ID bit of `tls` is enough. But Linux clears the bit when a user outside
/// the group changes the directory's mode, and that user can neither set it again nor assign a file
/// to the group. A subdirectory that was created earlier keeps the bit, so new files are written
/// there.
public final class TlsDrafts {
    private static final String NAME = "drafts";

    private TlsDrafts() {}

    /// Makes the subdirectory. Call it before the mode of `tls` is changed.
    public static void prepare(Path tls) throws IOException {
        if (directory(tls).equals(tls)) {
            Files.deleteIfExists(tls.resolve(NAME));
            Files.createDirectory(
                    tls.resolve(NAME),
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwx------")));
        }
    }

    /// {@return the `drafts` subdirectory if it is usable, otherwise `tls`} It is usable if it has
    /// the set-group-ID bit, has the owner and group of `tls`, and is writable only by its owner.
    public static Path directory(Path tls) throws IOException {
        Path drafts = tls.resolve(NAME);
        boolean isUsable =
                Files.isDirectory(drafts, NOFOLLOW_LINKS)
                        && ((int) Files.getAttribute(drafts, "unix:mode") & 02022) == 02000
                        && Files.readAttributes(drafts, "unix:uid,gid")
                                .equals(Files.readAttributes(tls, "unix:uid,gid"));
        return isUsable ? drafts : tls;
    }
}
