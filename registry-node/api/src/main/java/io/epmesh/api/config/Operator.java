package io.epmesh.api.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.base.files.FileErrors;
import io.epmesh.base.files.TextFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Set;

/// Decides who may write to the mesh: clients with the token of `operator-file`, or any user of
/// this host if there is none. Immutable. Only [#token] reveals the token.
public final class Operator {
    /// Requires no token.
    public static final Operator ANY_USER = new Operator("");

    /// Tells a user how to get access to the token when the peer runs as the packaged system
    /// service.
    public static final String SERVICE_ADVICE =
            "If the peer runs as a service, use sudo, or join the group epmesh.";

    private static final int MAX_BYTES = 4_096;
    private static final String TOKEN_PATTERN = "[!-~]{16,256}";
    private static final Set<PosixFilePermission> WORLD_ACCESS =
            Set.of(PosixFilePermission.OTHERS_READ, PosixFilePermission.OTHERS_WRITE);

    private final String token;

    private Operator(String token) {
        this.token = token;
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
            text = Files.size(file) > MAX_BYTES ? "" : TextFile.read(file);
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
        return new Operator(text.strip());
    }

    private static IOException unusable(Path file, String why) {
        return new IOException("operator-file: %s: %s".formatted(file, why));
    }

    /// Whether a client may write. All wrong tokens take the same time to reject.
    ///
    /// @param presented the client's token; empty if it has none
    public boolean admits(String presented) {
        return token.isEmpty() || MessageDigest.isEqual(digest(token), digest(presented));
    }

    /// {@return the token; empty if not needed}
    public String token() {
        return token;
    }

    /// Tokens are compared by their digests, so that timing does not reveal their length.
    private static byte[] digest(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java platform has SHA-256", e);
        }
    }
}
