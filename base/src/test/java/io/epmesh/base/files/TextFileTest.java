package io.epmesh.base.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TextFileTest {
    private static final int LIMIT = 100;

    @TempDir private Path directory;

    private Path file(String text, Charset charset) throws IOException {
        return Files.write(directory.resolve("file"), text.getBytes(charset));
    }

    @Test
    void read_utf8WithOrWithoutBom_returnsSameText() throws Exception {
        for (String mark : List.of("", "\ufeff")) {
            assertThat(TextFile.read(file(mark + "h1 = Größe\r\n", UTF_8), LIMIT))
                    .isEqualTo("h1 = Größe\r\n");
        }
        assertThat(TextFile.read(file("", UTF_8), LIMIT)).isEmpty();
    }

    @Test
    void read_copiedFromAWebPage_hasOrdinarySpaces() throws Exception {
        assertThat(TextFile.read(file("a\u00a0=\u202fb\u200b", UTF_8), LIMIT)).isEqualTo("a = b");
    }

    @Test
    void read_anotherEncoding_isRefusedWithWhatToDo() {
        assertRefused("a\nb\n# Größe\n", ISO_8859_1, "not UTF-8 text");
        for (Charset charset : List.of(UTF_16LE, UTF_16BE)) {
            assertRefused("a = b", charset, "contains NUL bytes, as UTF-16 does");
            assertRefused("\ufeffa = b", charset, "not UTF-8 text");
        }
    }

    @Test
    void read_endlessFile_isRefusedAtTheLimit() throws Exception {
        assertThat(TextFile.read(file("x".repeat(LIMIT), UTF_8), LIMIT)).hasSize(LIMIT);
        assertThatExceptionOfType(TextFile.NotTextException.class)
                .isThrownBy(() -> TextFile.read(Path.of("/dev/zero"), LIMIT))
                .withMessage("too large (expected: at most 100 bytes)");
    }

    private void assertRefused(String text, Charset charset, String reason) {
        assertThatExceptionOfType(TextFile.NotTextException.class)
                .isThrownBy(() -> TextFile.read(file(text, charset), LIMIT))
                .withMessage(reason + "; save the file as UTF-8");
    }

    @Test
    void read_replacementCharacterInUtf8_isText() throws Exception {
        assertThat(TextFile.read(file("a\ufffd", UTF_8), LIMIT)).isEqualTo("a\ufffd");
    }
}
