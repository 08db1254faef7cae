package io.epmesh.gossip.journal;

import io.epmesh.base.files.AtomicFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;

/// An append-only file of checksummed records. Confined to one thread at a time.
///
/// ```
/// file:   | magic "EPMJ" | format 16 | 0 16 | record …
/// record: | length 32 | CRC-32C of the length 32 | CRC-32C of the payload 32 | payload
/// ```
///
/// A crash can leave an incomplete record at the end, which is cut off when the file is opened. The
/// length's own checksum distinguishes a truncated record from a damaged one. Other damage is not
/// caused by a crash: the file is set aside under another name, and the records before the damage
/// are kept.
public final class Journal implements AutoCloseable {
    /// Maximum payload size in bytes.
    public static final int RECORD_BYTES = 64 << 20;

    /// A newer version wrote the journal, so this one must not touch it.
    public static final class NewerFormatException extends IOException {
        private static final long serialVersionUID = 1L;

        NewerFormatException(String message) {
            super(message);
        }
    }

    private static final int MAGIC = 0x45504d4a;
    private static final short FORMAT = 1;
    private static final int FILE_HEADER = 8;
    private static final int RECORD_HEADER = 12;

    private final Path file;

    /// Lets a test replace the disk.
    private final UnaryOperator<FileChannel> disk;

    private FileChannel channel;

    /// Identifies the file that `channel` writes to; empty if the system has no such keys.
    private Optional<Object> key;

    /// Whether a power failure could still undo the last rename.
    private boolean renamed;

    /// Where the next record goes. Everything before it is complete.
    private long end;

    private Journal(Path file, UnaryOperator<FileChannel> disk, FileChannel channel, long end)
            throws IOException {
        this.file = file;
        this.disk = disk;
        this.channel = channel;
        this.end = end;
        this.key = keyOf(file);
    }

    /// An opened journal and what was found in it.
    ///
    /// @param journal open, at the end of its last complete record
    /// @param records payloads, oldest first
    /// @param cutBytes size of an incomplete record that was cut off
    /// @param setAside where the damaged file went, if it was damaged
    public record Opened(
            Journal journal, List<byte[]> records, long cutBytes, Optional<Path> setAside) {}

    /// Opens `file`, or creates it. Its directory must exist.
    ///
    /// @throws NewerFormatException if the file was written by a newer version
    public static Opened open(Path file) throws IOException {
        return open(file, UnaryOperator.identity());
    }

    /// Fails if [#open] would fail on an existing file. Changes nothing, so the journal may be in
    /// use.
    public static void check(Path file) throws IOException {
        if (Files.exists(file) && !Scan.of(file).damaged) {
            FileChannel.open(file, StandardOpenOption.WRITE).close();
        }
    }

    static Opened open(Path file, UnaryOperator<FileChannel> disk) throws IOException {
        if (!Files.exists(file)) {
            return new Opened(create(file, disk, List.of()), List.of(), 0, Optional.empty());
        }
        Scan scan = Scan.of(file);
        if (scan.damaged) {
            Path aside = file.resolveSibling(file.getFileName() + ".damaged-" + scan.size);
            preserve(file, aside);
            Journal fresh = create(file, disk, scan.records);
            return new Opened(fresh, scan.records, 0, Optional.of(aside));
        }
        FileChannel channel = disk.apply(FileChannel.open(file, StandardOpenOption.WRITE));
        channel.truncate(scan.end);
        Journal journal = new Journal(file, disk, channel, scan.end);
        return new Opened(journal, scan.records, scan.size - scan.end, Optional.empty());
    }

    /// Keeps the damaged file under the name `aside`, as a hard link or otherwise as a copy. The
    /// file is not renamed, because a crash before its replacement is written would then lose the
    /// intact records.
    private static void preserve(Path file, Path aside) throws IOException {
        Files.deleteIfExists(aside);
        try {
            Files.createLink(aside, file);
        } catch (FileSystemException | UnsupportedOperationException _) {
            Files.copy(file, aside);
        }
    }

    /// Appends a record. It is durable only after [#force].
    ///
    /// @param payload at most [#RECORD_BYTES]
    /// @throws IOException if it cannot be written. The part that was written is cut off again; if
    ///   that fails too, the exception has a suppressed one
    public void append(byte[] payload) throws IOException {
        ByteBuffer record = record(payload);
        try {
            channel.position(end);
            write(channel, record);
            end += RECORD_HEADER + payload.length;
        } catch (IOException e) {
            try {
                channel.truncate(end);
            } catch (IOException cleanup) {
                e.addSuppressed(cleanup); // the next record overwrites it
            }
            throw e;
        }
    }

    /// Makes everything appended so far durable.
    ///
    /// @throws IOException if the records may not be durable; the caller must then [#rewrite] them
    public void force() throws IOException {
        channel.force(false);
        if (renamed) {
            AtomicFile.forceDirectoryOf(file);
            renamed = false;
        }
    }

    /// Replaces all records with `payloads`, atomically and durably.
    ///
    /// @throws IOException if that failed; the file has either the old records or the new ones
    public void rewrite(List<byte[]> payloads) throws IOException {
        FileChannel before = channel;
        channel = replace(file, disk, payloads);
        end = channel.position();
        renamed = true;
        before.close();
        key = keyOf(file);
        force();
    }

    /// {@return whether another program has deleted, replaced or resized the file} Appended records
    /// would be lost then, so the caller must [#rewrite] it.
    public boolean isDetached() {
        try {
            return !keyOf(file).equals(key) || Files.size(file) != end;
        } catch (IOException e) {
            // After other errors, such as lost access to the directory, the open file still works.
            return e instanceof NoSuchFileException;
        }
    }

    private static Optional<Object> keyOf(Path file) throws IOException {
        return Optional.ofNullable(Files.readAttributes(file, BasicFileAttributes.class).fileKey());
    }

    /// The size of the file in bytes.
    public long size() {
        return end;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    private static Journal create(Path file, UnaryOperator<FileChannel> disk, List<byte[]> payloads)
            throws IOException {
        FileChannel channel = replace(file, disk, payloads);
        AtomicFile.forceDirectoryOf(file);
        return new Journal(file, disk, channel, channel.position());
    }

    /// Replaces `file` with a synced file of these records. If that fails, `file` is unchanged.
    private static FileChannel replace(
            Path file, UnaryOperator<FileChannel> disk, List<byte[]> payloads) throws IOException {
        try (AtomicFile atomic = new AtomicFile(file)) {
            FileChannel out =
                    disk.apply(
                            FileChannel.open(
                                    atomic.draft(),
                                    StandardOpenOption.CREATE_NEW,
                                    StandardOpenOption.WRITE));
            try {
                ByteBuffer header = ByteBuffer.allocate(FILE_HEADER);
                header.putInt(MAGIC).putShort(FORMAT).putShort((short) 0).flip();
                write(out, header);
                for (byte[] payload : payloads) {
                    write(out, record(payload));
                }
                out.force(true);
                atomic.commit();
                return out;
            } catch (IOException e) {
                try (out) {
                    throw e;
                }
            }
        }
    }

    private static void write(FileChannel out, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            out.write(bytes);
        }
    }

    private static ByteBuffer record(byte[] payload) {
        if (payload.length == 0 || payload.length > RECORD_BYTES) {
            throw new IllegalArgumentException(
                    "payload: %d bytes (expected: 1..%d)".formatted(payload.length, RECORD_BYTES));
        }
        ByteBuffer record = ByteBuffer.allocate(RECORD_HEADER + payload.length);
        record.putInt(payload.length).putInt(checksum(record.array(), Integer.BYTES));
        return record.putInt(checksum(payload, payload.length)).put(payload).flip();
    }

    /// Checksum of the first `length` bytes.
    private static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    /// One pass over a file.
    private static final class Scan {
        final List<byte[]> records = new ArrayList<>();
        final long size;
        long end = FILE_HEADER;
        boolean damaged;

        private Scan(long size) {
            this.size = size;
        }

        static Scan of(Path file) throws IOException {
            byte[] all = Files.readAllBytes(file);
            ByteBuffer in = ByteBuffer.wrap(all);
            Scan scan = new Scan(all.length);
            if (all.length < FILE_HEADER || in.getInt() != MAGIC) {
                scan.damaged = true;
                return scan;
            }
            short format = in.getShort();
            if (format > FORMAT) {
                throw new NewerFormatException(
                        "%s: format %d (expected: <= %d). Run the newer version that wrote it"
                                .formatted(file, format, FORMAT));
            }
            in.position(FILE_HEADER);
            while (in.remaining() >= RECORD_HEADER && scan.readRecord(in)) {}
            return scan;
        }

        /// Reads one record; false if none is complete.
        private boolean readRecord(ByteBuffer in) {
            int start = in.position();
            int length = in.getInt();
            byte[] lengthBytes = ByteBuffer.allocate(Integer.BYTES).putInt(length).array();
            boolean isLengthValid = in.getInt() == checksum(lengthBytes, Integer.BYTES);
            if (!isLengthValid || length <= 0 || length > RECORD_BYTES) {
                in.position(start);
                damaged = !isZeros(in); // zeros: space was allocated, but never written
                return false;
            }
            int checksum = in.getInt();
            if (length > in.remaining()) {
                return false; // a crash left the record incomplete
            }
            byte[] payload = new byte[length];
            in.get(payload);
            if (checksum(payload, length) != checksum) {
                damaged = in.hasRemaining();
                return false;
            }
            records.add(payload);
            end = in.position();
            return true;
        }

        private static boolean isZeros(ByteBuffer in) {
            while (in.hasRemaining()) {
                if (in.get() != 0) {
                    return false;
                }
            }
            return true;
        }
    }
}
