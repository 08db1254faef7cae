package io.epmesh.addon.dns.hosts;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import io.epmesh.base.files.AtomicFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;

/// Reads and writes a file of Erlang's resolver: an inetrc, or a hosts file. Text is handled as ISO
/// 8859-1, which preserves the bytes of any encoding.
public record ResolverFile(Path path) {
    /// Enough for a full hosts file with the longest names and two addresses each.
    private static final int MAX_BYTES = 8 << 20;

    private static final Set<PosixFilePermission> PUBLIC =
            PosixFilePermissions.fromString("rw-r--r--");

    /// {@return the text of the file}
    ///
    /// @throws IOException if the file cannot be read, or is larger than 8 MiB
    public String read() throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new IOException("larger than %d bytes".formatted(MAX_BYTES));
            }
            return new String(bytes, StandardCharsets.ISO_8859_1);
        }
    }

    /// {@return whether the file is readable and contains exactly `text`}
    public boolean has(String text) throws IOException {
        return Files.isReadable(path) && Files.size(path) == text.length() && read().equals(text);
    }

    /// Replaces the text atomically, unless it is the same. Every user may read a new file; an
    /// existing one keeps its owner and permissions.
    public void write(String text) throws IOException {
        if (!has(text)) {
            replace(text, Optional.of(path).filter(Files::exists));
        }
    }

    /// @param model the file whose owner and permissions the new one gets
    private void replace(String text, Optional<Path> model) throws IOException {
        Path target = Files.exists(path) ? path.toRealPath() : path;
        // Several commands may write an application's inetrc at the same time.
        try (AtomicFile atomic = new AtomicFile(target, Long.toHexString(System.nanoTime()))) {
            Path draft = atomic.draft();
            if (model.isPresent()) {
                Files.copy(model.get(), draft, StandardCopyOption.COPY_ATTRIBUTES);
            }
            Files.writeString(
                    draft, text, StandardCharsets.ISO_8859_1, CREATE, TRUNCATE_EXISTING, DSYNC);
            // Set the mode explicitly: Files.copy skips it if it is not allowed to set the owner,
            // as under systemd.
            Files.setPosixFilePermissions(
                    draft, model.isPresent() ? Files.getPosixFilePermissions(model.get()) : PUBLIC);
            atomic.commit();
        }
    }

    /// Whether the file exists, is as long as `text`, and is world-readable.
    boolean isPublished(String text) {
        try {
            return Files.size(path) == text.length()
                    && Files.getPosixFilePermissions(path).containsAll(PUBLIC);
        } catch (IOException missing) {
            return false;
        }
    }

    /// Writes a file of the peer, which the nodes of all users must be able to read.
    void publish(String text) throws IOException {
        if (Files.isReadable(path) && Files.isWritable(path)) {
            write(text);
        }
        // Create a new file with default permissions. Only root could copy an unreadable file, or
        // change the mode of another user's file.
        if (!isPublished(text) || (!Files.isWritable(path) && !has(text))) {
            replace(text, Optional.empty());
        }
    }
}
