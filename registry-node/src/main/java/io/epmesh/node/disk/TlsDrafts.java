package io.epmesh.node.disk;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/// Where the files of `tls` are written, so that they get the group of that directory.
///
/// Usually its set-group-ID bit does that. But Linux clears the bit when a user outside the group
/// changes the directory's mode, and that user can neither set it again nor give a file to the
/// group. A subdirectory that was made before keeps the bit, so later files are written there.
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

    /// {@return the subdirectory, or `tls` if it has none that only its owner can write}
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
