package io.epmesh.base.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/// Finds out whether this process can write in a directory, by writing a file and deleting it. This
/// also detects a read-only mount and a full disk.
public final class WriteTrial {
    private WriteTrial() {}

    /// Tries a directory that must exist.
    ///
    /// @throws IOException names the directory and the reason
    public static void in(Path directory) throws IOException {
        if (!Files.isDirectory(directory) && !FileErrors.isInaccessible(directory)) {
            throw new IOException(directory + ": no such directory");
        }
        try {
            Path file = Files.createTempFile(directory, ".epmesh-check-", "");
            try {
                Files.write(file, new byte[1]);
            } finally {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new IOException(
                    "cannot write in %s (%s)".formatted(directory, FileErrors.reason(e)), e);
        }
    }

    /// Tries a directory that its user creates if necessary, with all missing parents.
    ///
    /// @throws IOException names the directory and the reason
    public static void inOrAbove(Path directory) throws IOException {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing, LinkOption.NOFOLLOW_LINKS) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        in(existing);
    }
}
