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
    @TempDir private Path directory;

    private Path file(String text, Charset charset) throws IOException {
        return Files.write(directory.resolve("file"), text.getBytes(charset));
    }

    @Test
    void read_utf8OrUtf16WithBom_returnsSameText() throws Exception {
        for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
            assertThat(TextFile.read(file("\ufeffh1 = Größe\r\n", charset)))
                    .as(charset.name())
                    .isEqualTo("h1 = Größe\r\n");
        }
        assertThat(TextFile.read(file("", UTF_8))).isEmpty();
    }

    @Test
    void read_copiedFromAWebPage_hasOrdinarySpaces() throws Exception {
        assertThat(TextFile.read(file("a\u00a0=\u202fb\u200b", UTF_8))).isEqualTo("a = b");
    }

    @Test
    void read_anotherEncoding_isRefusedWithTheLineAndWhatToDo() throws Exception {
        assertThatExceptionOfType(TextFile.NotTextException.class)
                .isThrownBy(() -> TextFile.read(file("a\nb\n# Größe\n", ISO_8859_1)))
                .withMessage("line 3 is not valid UTF-8; save the file as UTF-8");
        assertThatExceptionOfType(TextFile.NotTextException.class)
                .isThrownBy(() -> TextFile.read(file("a = b", UTF_16LE)))
                .withMessageStartingWith("contains NUL bytes, like UTF-16 without");
    }
}
