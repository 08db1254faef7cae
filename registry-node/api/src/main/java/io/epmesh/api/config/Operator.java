package io.epmesh.api.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.base.files.AtomicFile;
import io.epmesh.base.files.FileErrors;
import io.epmesh.base.files.TextFile;
import io.epmesh.base.system.ClientUser;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/// Decides which clients on this host may write to the mesh: those with the token, or without one,
/// those of root and of the peer's own user. Immutable. Only [#token] reveals the token.
public final class Operator {
    /// Has no token, and admits root and the peer's own user.
    public static final Operator BY_USER = new Operator("", "");

    /// Tells a user how to get access to the token when the peer runs as the packaged system
    /// service.
    public static final String SERVICE_ADVICE =
            "If the peer runs as a service, use sudo, or join the group epmesh.";

    private static final String NAME_THE_FILE = "with --operator-file or EPMESH_OPERATOR_FILE.";
    private static final String NO_TOKEN = "not allowed without the operator's token";
    private static final String OTHER_USER =
            "not allowed for this user, only for root and the peer's own user. Use sudo, or give"
                    + " the peer a token in operator-file, and name that file "
                    + NAME_THE_FILE;
    private static final String UNKNOWN_USER =
            "not allowed, because the peer cannot tell which user has connected. Give the peer a"
                    + " token in operator-file, and name that file "
                    + NAME_THE_FILE;

    private static final int MAX_BYTES = 4_096;
    private static final String TOKEN_PATTERN = "[!-~]{16,256}";
    private static final Set<PosixFilePermission> WORLD_ACCESS =
            Set.of(PosixFilePermission.OTHERS_READ, PosixFilePermission.OTHERS_WRITE);

    private final String token;

    /// The refusal for a client that lacks the token.
    private final String withoutToken;

    private Operator(String token, String withoutToken) {
        this.token = token;
        this.withoutToken = withoutToken;
    }

    /// Writes a new token to a file that only this user can read. It takes the place of [#BY_USER]
    /// on a system that does not reveal a client's user.
    public static Operator create(Path file) throws IOException {
        String token = UUID.randomUUID().toString();
        AtomicFile.write(file, token + "\n", PosixFilePermissions.fromString("rw-------"));
        return new Operator(
                token,
                "%s, because the peer cannot tell users apart on this system. As root or the"
                                .formatted(NO_TOKEN)
                        + " peer's user, name %s %s"
                                .formatted(file.toAbsolutePath(), NAME_THE_FILE));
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
        return new Operator(
                text.strip(),
                "%s. Name the peer's operator-file %s %s"
                        .formatted(NO_TOKEN, NAME_THE_FILE, SERVICE_ADVICE));
    }

    private static IOException unusable(Path file, String why) {
        return new IOException("operator-file: %s: %s".formatted(file, why));
    }

    /// Returns why a client may not write, and what to do about it; empty if it may. All wrong
    /// tokens take the same time to reject.
    ///
    /// @param presented the client's token; empty if it has none
    /// @param user asked only if the peer has no token
    public Optional<String> refusal(String presented, Supplier<ClientUser> user) {
        if (hasToken()) {
            return MessageDigest.isEqual(digest(token), digest(presented))
                    ? Optional.empty()
                    : Optional.of(withoutToken);
        }
        return switch (user.get()) {
            case ROOT_OR_OWN -> Optional.empty();
            case OTHER -> Optional.of(OTHER_USER);
            case UNKNOWN -> Optional.of(UNKNOWN_USER);
        };
    }

    public boolean hasToken() {
        return !token.isEmpty();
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
