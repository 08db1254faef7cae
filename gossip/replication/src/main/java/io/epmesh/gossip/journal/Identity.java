package io.epmesh.gossip.journal;

import io.epmesh.base.files.AtomicFile;
import io.epmesh.gossip.PeerId;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// Identifies this peer and its current run.
///
/// @param peer its id, kept in the data directory
/// @param incarnation higher than in any earlier run with this id; on disk before it is used
/// @param persistent false if the directory cannot be written, so that the id is for this run only
public record Identity(PeerId peer, long incarnation, boolean persistent) {
    private static final String FILE = "identity";

    /// A random addition to the incarnation. Without it, two copies of a directory that start at
    /// the same moment, or on boards without a clock, could get the same incarnation and not notice
    /// each other.
    private static final int JITTER_MICROS = 1 << 20;

    /// The file can be read, but holds no identity.
    public static final class DamagedException extends IOException {
        private static final long serialVersionUID = 1L;

        DamagedException(Path file, RuntimeException cause) {
            super(file + ": not a valid identity file (" + cause.getMessage() + ")", cause);
        }
    }

    /// Loads the directory's identity with the next incarnation, or creates one.
    ///
    /// @param directory must exist and be writable
    /// @param micros since 1970, so that a restored backup gets a higher incarnation than its
    ///   original
    /// @throws IOException if the file cannot be read or written, or is not an identity
    public static Identity load(Path directory, RandomGenerator random, long micros)
            throws IOException {
        Path file = directory.resolve(FILE);
        Optional<Identity> last = Files.exists(file) ? Optional.of(parse(file)) : Optional.empty();
        Identity next = next(last, random, micros);
        next.store(file);
        return next;
    }

    /// The identity for the start that follows `last`, or for the first start. The caller must
    /// store it before use. Two peers that start from copies of `last` almost certainly get
    /// different incarnations.
    public static Identity next(Optional<Identity> last, RandomGenerator random, long micros) {
        PeerId peer =
                last.map(Identity::peer)
                        .orElseGet(() -> new PeerId(random.nextLong(), random.nextLong()));
        long before = last.map(Identity::incarnation).orElse(0L);
        long incarnation = Math.max(micros, before + 1) + random.nextInt(JITTER_MICROS);
        return new Identity(peer, incarnation, true);
    }

    /// Replaces an id that another peer uses too, and stores the new one. The parameters are those
    /// of [#load].
    public static Identity renew(Path directory, RandomGenerator random, long micros)
            throws IOException {
        Identity fresh = new Identity(ephemeral(random, micros).peer(), micros, true);
        fresh.store(directory.resolve(FILE));
        return fresh;
    }

    /// An identity for a run without a data directory.
    public static Identity ephemeral(RandomGenerator random, long micros) {
        return new Identity(new PeerId(random.nextLong(), random.nextLong()), micros, false);
    }

    /// Reads the peer id in a directory, which may be in use. Empty if there is none.
    ///
    /// @throws IOException if the file cannot be read, or is not an identity
    public static Optional<PeerId> storedPeer(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        return Files.exists(file) ? Optional.of(parse(file).peer()) : Optional.empty();
    }

    private void store(Path file) throws IOException {
        String text = "peer = %s%nincarnation = %d%n".formatted(peer, incarnation);
        try {
            AtomicFile.write(file, text);
        } catch (IOException noDraft) {
            if (!Files.exists(file)) {
                throw noDraft;
            }
            // The disk may be full, and overwriting in place needs no free space. The text fits
            // into one sector, so the write cannot be torn.
            overwrite(file, text);
            return;
        }
        AtomicFile.forceDirectoryOf(file);
    }

    private static void overwrite(Path file, String text) throws IOException {
        Files.writeString(file, text, StandardOpenOption.CREATE); // keeps the file's block
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(text.length()).force(true);
        }
    }

    private static Identity parse(Path file) throws IOException {
        List<String> lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
        try {
            PeerId peer = PeerId.parse(value(lines.get(0), "peer"));
            long incarnation = Long.parseLong(value(lines.get(1), "incarnation"));
            return new Identity(peer, incarnation, true);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new DamagedException(file, e);
        }
    }

    private static String value(String line, String key) {
        if (!line.startsWith(key + " = ")) {
            throw new IllegalArgumentException("line: %s (expected: %s = …)".formatted(line, key));
        }
        return line.substring(key.length() + 3).strip();
    }
}
