package io.epmesh.base.files;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.READ;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/// Replaces a file so that readers, and a start after a crash, find either the old content or the
/// new one. The content goes into a draft, which is synced and then renamed. After a failure the
/// file is unchanged, and the draft is gone.
///
/// After a loss of power the old content may be back, unless the caller has also used
/// [#forceDirectoryOf].
public final class AtomicFile implements AutoCloseable {
    private final Path file;
    private final Path draft;
    private boolean isCommitted;

    /// Begins to replace a file that only one process writes. The draft is `NAME.new`.
    public AtomicFile(Path file) throws IOException {
        this(file, "new");
    }

    /// Begins to replace a file. The draft is `NAME.suffix`.
    public AtomicFile(Path file, String suffix) throws IOException {
        this.file = file;
        this.draft = file.resolveSibling(file.getFileName() + "." + suffix);
        Files.deleteIfExists(draft); // left by a crash
    }

    /// Replaces a file with text in UTF-8.
    public static void write(Path file, String text) throws IOException {
        try (AtomicFile atomic = new AtomicFile(file)) {
            Files.writeString(atomic.draft, text, CREATE_NEW, DSYNC);
            atomic.commit();
        }
    }

    /// Replaces a file with text in UTF-8. The file gets exactly the permissions in `mode`, and is
    /// never more permissive, even while it is being written.
    public static void write(Path file, String text, Set<PosixFilePermission> mode)
            throws IOException {
        try (AtomicFile atomic = new AtomicFile(file)) {
            Files.createFile(atomic.draft, PosixFilePermissions.asFileAttribute(mode));
            // The umask may have removed some of the permissions.
            Files.setPosixFilePermissions(atomic.draft, mode);
            Files.writeString(atomic.draft, text, DSYNC);
            atomic.commit();
        }
    }

    /// The file that the caller must create, and sync, before [#commit].
    public Path draft() {
        return draft;
    }

    public void commit() throws IOException {
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        isCommitted = true;
    }

    /// Deletes a draft that was not committed, since it would waste space on a full disk.
    @Override
    public void close() throws IOException {
        if (!isCommitted) {
            Files.deleteIfExists(draft);
        }
    }

    /// Makes the creation or the renaming of a file durable.
    public static void forceDirectoryOf(Path file) throws IOException {
        Path directory =
                requireNonNull(file.toAbsolutePath().getParent(), "a file has a directory");
        try (FileChannel handle = FileChannel.open(directory, READ)) {
            handle.force(true);
        }
    }
}
