package io.epmesh.base.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/// Reads small text files that people write, which may have a byte order mark and text copied from
/// web pages. All files of this kind are read here.
public final class TextFile {
    private static final int MIB = 1 << 20;
    private static final String ADVICE = "; save the file as UTF-8";
    private static final String NO_BREAK_SPACES = "\u00a0\u2007\u202f";
    private static final String ZERO_WIDTH = "\u200b\u2060\ufeff";

    private TextFile() {}

    /// Reads a file as UTF-8. It may be a pipe or a device, which has no size.
    ///
    /// @return its text in [#plain] characters
    /// @throws NotTextException if it is too large, or has another encoding
    public static String read(Path file, int maxBytes) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, maxBytes);
        }
    }

    /// Reads a stream as [#read(Path, int)] reads a file.
    public static String read(InputStream in, int maxBytes) throws IOException {
        byte[] bytes = in.readNBytes(maxBytes + 1);
        if (bytes.length > maxBytes) {
            String limit = maxBytes < MIB ? maxBytes + " bytes" : maxBytes / MIB + " MiB";
            throw new NotTextException("too large (expected: at most %s)".formatted(limit));
        }
        // A strict decoder would need several times the file's size, too much for the largest
        // backup.
        String text = new String(bytes, UTF_8);
        if (text.indexOf('\ufffd') >= 0 && !Arrays.equals(text.getBytes(UTF_8), bytes)) {
            throw new NotTextException("not UTF-8 text" + ADVICE);
        }
        if (text.indexOf('\0') >= 0) {
            throw new NotTextException("contains NUL bytes, as UTF-16 does" + ADVICE);
        }
        return plain(text);
    }

    /// Replaces no-break spaces with spaces, and removes byte order marks and other zero-width
    /// characters.
    public static String plain(String text) {
        // A regular expression would take seconds for the largest list of mappings.
        String plain = text;
        for (int i = 0; i < NO_BREAK_SPACES.length(); i++) {
            plain = plain.replace(NO_BREAK_SPACES.charAt(i), ' ');
        }
        for (int i = 0; i < ZERO_WIDTH.length(); i++) {
            plain = plain.replace(ZERO_WIDTH.substring(i, i + 1), "");
        }
        return plain;
    }

    /// A file is not text in UTF-8, or is too large. The message says which.
    public static final class NotTextException extends IOException {
        private static final long serialVersionUID = 1;

        NotTextException(String reason) {
            super(reason);
        }
    }
}
