package io.epmesh.base.files;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads small text files that people write: in the encodings of all common editors, and with text
/// copied from web pages. All files of this kind are read here.
public final class TextFile {
    private static final String NO_BREAK_SPACES = "[\u00a0\u2007\u202f]";
    private static final String ZERO_WIDTH = "[\u200b\u2060\ufeff]";

    private TextFile() {}

    /// Reads UTF-8, or UTF-16 with a byte order mark.
    ///
    /// @param file must fit into memory
    /// @return its text in [#plain] characters
    /// @throws NotTextException if it is neither; the message says what to do
    public static String read(Path file) throws IOException {
        return text(Files.readAllBytes(file));
    }

    /// Decodes the content of a file, as [#read] does.
    public static String text(byte[] bytes) throws NotTextException {
        Charset charset = UTF_8;
        if (bytes.length >= 2 && bytes[0] == (byte) 0xff && bytes[1] == (byte) 0xfe) {
            charset = UTF_16LE;
        } else if (bytes.length >= 2 && bytes[0] == (byte) 0xfe && bytes[1] == (byte) 0xff) {
            charset = UTF_16BE;
        }
        String text = plain(decode(bytes, charset));
        if (text.indexOf('\0') >= 0) {
            throw new NotTextException(
                    "contains NUL bytes, like UTF-16 without a byte order mark; save it as UTF-8");
        }
        return text;
    }

    /// Replaces no-break spaces with spaces, and removes byte order marks and other zero-width
    /// characters.
    public static String plain(String text) {
        return text.replaceAll(NO_BREAK_SPACES, " ").replaceAll(ZERO_WIDTH, "");
    }

    private static String decode(byte[] bytes, Charset charset) throws NotTextException {
        CharsetDecoder decoder = charset.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length + 1);
        CoderResult result = decoder.decode(in, out, true);
        String text = out.flip().toString();
        if (result.isError()) {
            throw new NotTextException(
                    "line %d is not valid %s; save the file as UTF-8"
                            .formatted(text.chars().filter(c -> c == '\n').count() + 1, charset));
        }
        return text;
    }

    /// A file is not text, or its encoding is unclear.
    public static final class NotTextException extends IOException {
        private static final long serialVersionUID = 1;

        NotTextException(String message) {
            super(message);
        }
    }
}
