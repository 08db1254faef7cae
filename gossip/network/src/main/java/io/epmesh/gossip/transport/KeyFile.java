package io.epmesh.gossip.transport;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A key file that is read again while the peer runs, so a key can be replaced without a restart.
/// Confined to the thread `gossip-join`.
public final class KeyFile {
    private static final System.Logger LOG = System.getLogger(KeyFile.class.getName());

    /// Matches no file, so the first check reads the file again, in case it has changed meanwhile.
    private static final KeyFileVersion UNSEEN =
            new KeyFileVersion(FileTime.fromMillis(0), -1, null);

    private final Optional<Path> file;
    private MeshKey key;
    private KeyFileVersion version = UNSEEN;

    /// Detects changes of a file without reading it.
    ///
    /// @param inode changes with a rename
    private record KeyFileVersion(FileTime modified, long size, @Nullable Object inode) {
        static KeyFileVersion of(Path file) throws IOException {
            BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
            return new KeyFileVersion(now.lastModifiedTime(), now.size(), now.fileKey());
        }
    }

    /// Reads the key. A key from an environment variable or a pipe is never read again.
    public KeyFile(KeySource source) throws IOException {
        file = source.file();
        key = source.read();
    }

    public MeshKey key() {
        return key;
    }

    /// Whether the file has another key now, which [#key] returns from then on. If the file cannot
    /// be used, the last good key stays.
    public boolean isChanged() {
        if (file.isEmpty()) {
            return false;
        }
        try {
            KeyFileVersion seen = KeyFileVersion.of(file.get());
            if (seen.equals(version)) {
                return false;
            }
            MeshKey now = MeshKey.read(file.get());
            version = seen;
            boolean changed = !now.equals(key);
            key = now;
            return changed;
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "key-file: cannot use the file, keeping the last good key: {0}",
                    e.getMessage());
            return false;
        }
    }
}
