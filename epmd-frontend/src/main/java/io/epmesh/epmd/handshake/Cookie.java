package io.epmesh.epmd.handshake;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The secret that nodes share. Only its digests leave this class. Immutable.
public final class Cookie {
    private static final int MAX_FILE_BYTES = 4_096;

    /// What Erlang accepts in `.erlang.cookie`. A cookie is an atom, which limits its length.
    private static final Pattern FILE = Pattern.compile("([ -~]{1,255})([\r\n][\r\n ]*)?");

    private final String secret;
    private final boolean needsTls;

    private Cookie(String secret, boolean needsTls) {
        this.secret = secret;
        this.needsTls = needsTls;
    }

    /// Reads a file in the format of `.erlang.cookie`. It may be a pipe.
    ///
    /// @throws IOException says what is wrong with the file, but never what it contains
    public static Cookie read(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(MAX_FILE_BYTES);
        } catch (NoSuchFileException e) {
            // The message omits the file name, because the user may have passed the cookie itself
            // instead of a path.
            throw new IOException("no such file (expected: a file that has the cookie)", e);
        } catch (AccessDeniedException e) {
            throw new IOException(
                    "this user cannot read %s. Run the command as its owner".formatted(file), e);
        } catch (IOException e) {
            throw new IOException("cannot read %s: %s".formatted(file, e.getMessage()), e);
        }
        Matcher content = FILE.matcher(new String(bytes, ISO_8859_1));
        if (!content.matches()) {
            throw new IOException(
                    "%s has no cookie (expected: one line of 1 to 255 printable ASCII characters)"
                            .formatted(file));
        }
        return new Cookie(content.group(1), false);
    }

    /// {@return a copy of this cookie that may be checked only over TLS} Anyone who sees a digest
    /// can try to brute-force the cookie offline.
    public Cookie onlyOverTls() {
        return new Cookie(secret, true);
    }

    boolean needsTls() {
        return needsTls;
    }

    /// Computes the handshake's MD5 digest of the cookie and a challenge. The challenge is treated
    /// as an unsigned number.
    byte[] digest(int challenge) {
        try {
            return MessageDigest.getInstance("MD5")
                    .digest((secret + Integer.toUnsignedString(challenge)).getBytes(ISO_8859_1));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("the runtime lacks MD5", e);
        }
    }
}
