package io.epmesh.api.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.base.files.AtomicFile;
import io.epmesh.base.files.FileErrors;
import io.epmesh.base.files.TextFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/// The token that a client needs to change the mesh, and its file. Thread-safe.
public final class Operator {
    /// Tells a user how to get access to the token when the peer runs as the packaged system
    /// service.
    public static final String SERVICE_ADVICE =
            "If the peer runs as a service, use sudo, or join the group epmesh.";

    private static final int MIN_BYTES = 16;
    private static final int MAX_BYTES = 4_096;
    private static final String TOKEN_PATTERN = "[!-~]{16,256}";
    private static final Set<PosixFilePermission> WORLD_ACCESS =
            Set.of(PosixFilePermission.OTHERS_READ, PosixFilePermission.OTHERS_WRITE);

    private final String token;
    private final Path file;

    /// Whether the peer has created the token, and so only its user can read the file.
    private final boolean isOwn;

    private boolean isSaved; // guarded by this

    private Operator(String token, Path file, boolean isOwn) {
        this.token = token;
        this.file = file.toAbsolutePath();
        this.isOwn = isOwn;
        this.isSaved = !isOwn;
    }

    /// Creates a new token, which [#save] writes to the file.
    public static Operator create(Path file) {
        return new Operator(UUID.randomUUID().toString(), file, true);
    }

    /// Writes a new token to its file, which only this user can read. Does nothing while that file
    /// exists, so a peer calls it whenever a client needs the file.
    ///
    /// @return why it has failed, and what to do
    public synchronized Optional<String> save() {
        try {
            if (!isSaved || (isOwn && !Files.exists(file))) {
                Files.deleteIfExists(file); // first, so that a full disk has room
                AtomicFile.write(file, token + "\n", PosixFilePermissions.fromString("rw-------"));
                isSaved = true;
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(
                    ("the peer cannot write its token to %s (%s), so it refuses changes. Repair"
                                    + " its data-dir, or set operator-file.")
                            .formatted(file, FileErrors.reason(e)));
        }
    }

    /// Reads the token from a file that only its owner and group can read or write. A token has 16
    /// to 256 printable ASCII characters and no white space; surrounding white space is ignored.
    ///
    /// @throws IOException if the file is unusable; the message names the key and the file
    public static Operator read(Path file) throws IOException {
        if (FileErrors.isInaccessible(file)) {
            throw unusable(file, "this user cannot read it, since its directory is closed");
        }
        if (!Files.isRegularFile(file)) {
            throw unusable(file, Files.exists(file) ? "not a regular file" : "no such file");
        }
        if (Files.getFileAttributeView(file, PosixFileAttributeView.class) != null
                && Files.getPosixFilePermissions(file).stream().anyMatch(WORLD_ACCESS::contains)) {
            throw unusable(file, "other users can read or write it. Run chmod o-rwx on it.");
        }
        String text;
        try {
            text = TextFile.read(file, MAX_BYTES);
        } catch (TextFile.NotTextException e) {
            throw unusable(file, String.valueOf(e.getMessage()));
        } catch (AccessDeniedException e) {
            throw unusable(file, "this user cannot read it");
        }
        if (!text.strip().matches(TOKEN_PATTERN)) {
            throw unusable(
                    file,
                    "contains no valid token (expected: 16 to 256 printable ASCII characters"
                            + " without white space)");
        }
        return new Operator(text.strip(), file, false);
    }

    /// Reads the file that a listener has named; empty if this user gets no token from it. A file
    /// of the kernel has no size, and is not opened, since reading it could have an effect.
    public static Optional<Operator> find(String file) {
        try {
            Path path = Path.of(file);
            return Files.size(path) < MIN_BYTES ? Optional.empty() : Optional.of(read(path));
        } catch (IOException | InvalidPathException _) {
            return Optional.empty(); // the peer's refusal of the change says what to do
        }
    }

    private static IOException unusable(Path file, String why) {
        return new IOException("operator-file: %s: %s".formatted(file, why));
    }

    /// Whether a text is the token. All wrong tokens of one length take the same time to reject.
    public boolean admits(String presented) {
        // The time depends only on the first argument's length, so it does not reveal the token's.
        return MessageDigest.isEqual(presented.getBytes(UTF_8), token.getBytes(UTF_8));
    }

    /// {@return the answer to a session without the token} The Erlang client knows its first words.
    public String refusal() {
        String advice =
                " Changes cannot pass a forwarded port. EPMESH_OPERATOR_FILE must name no other"
                        + " token, and a client of 0.10.0 needs that file there."; // COMPAT(0.10.0)
        if (!isOwn) {
            return "not allowed without the operator's token, which is in %s. %s%s"
                    .formatted(file, SERVICE_ADVICE, advice);
        }
        return save().map(problem -> "not allowed: " + problem)
                .orElse(
                        ("not allowed for this user, only for root and the peer's own user, who can"
                                        + " read the token in %s. Use sudo, or give the peer an"
                                        + " operator-file that others can read.%s")
                                .formatted(file, advice));
    }

    public Path file() {
        return file;
    }

    public String token() {
        return token;
    }
}
