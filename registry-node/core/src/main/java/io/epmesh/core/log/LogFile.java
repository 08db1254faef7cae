package io.epmesh.core.log;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/// A log file of limited size, with its previous content in `FILE.1`. Owned by the thread `log`.
///
/// A full file is copied and truncated. Launchers append standard error to the same file, so
/// renaming it, as the JDK's `FileHandler` does, would lose the JVM's crash messages.
final class LogFile extends OutputStream {
    static final long MAX_BYTES = 8 << 20;

    private final Path file;
    private final long maxBytes;
    private final FileOutputStream out;

    LogFile(Path file, long maxBytes) throws IOException {
        this.file = file;
        this.maxBytes = maxBytes;
        try {
            this.out = new FileOutputStream(file.toFile(), true);
        } catch (IOException e) {
            throw new IOException(
                    "log-file: %s (expected: a file that this user may write, or none)"
                            .formatted(e.getMessage()),
                    e);
        }
    }

    @Override
    public void write(int single) throws IOException {
        write(new byte[] {(byte) single});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (out.getChannel().size() + length > maxBytes) {
            try {
                Files.copy(file, Path.of(file + ".1"), StandardCopyOption.REPLACE_EXISTING);
            } finally {
                out.getChannel().truncate(0); // even if the disk has no room for the copy
            }
        }
        out.write(bytes, offset, length);
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
