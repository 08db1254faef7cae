package io.epmesh.api.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OperatorTest {
    private static final String TOKEN = "0123456789abcdef";

    @TempDir private Path directory;

    private Path file(String text, String permissions) throws IOException {
        Path file = Files.writeString(directory.resolve("operator"), text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
        return file;
    }

    @ParameterizedTest
    @ValueSource(strings = {"rw-------", "rw-r-----", "rw-rw----", "r--------"})
    void read_fileOfOwnerAndGroup_isTheToken(String permissions) throws IOException {
        Operator operator = Operator.read(file("  " + TOKEN + "\n", permissions));

        assertThat(operator.token()).isEqualTo(TOKEN);
        assertThat(operator.admits(TOKEN)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0123456789abcde", "0123456789abcdef0", "0123456789abcdeg"})
    void admits_anotherToken_isFalse(String presented) throws IOException {
        assertThat(Operator.read(file(TOKEN, "rw-------")).admits(presented)).isFalse();
    }

    @Test
    void create_newToken_isOnlyForThisUser_andTheRefusalNamesItsFile() throws IOException {
        Path file = file(TOKEN, "rw-r--r--");

        Operator operator = Operator.create(file);

        assertThat(operator.save()).isEmpty();
        assertThat(Files.getPosixFilePermissions(file))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(operator.admits(Operator.read(file).token())).isTrue();
        assertThat(operator.admits(TOKEN)).isFalse();
        assertThat(operator.refusal())
                .contains(file.toString(), "EPMESH_OPERATOR_FILE")
                .doesNotContain(operator.token());
    }

    @Test
    void save_fileWasDeleted_writesItAgain() throws IOException {
        Operator operator = Operator.create(directory.resolve("operator"));
        assertThat(operator.save()).isEmpty();
        Files.delete(operator.file());

        assertThat(operator.save()).isEmpty();
        assertThat(operator.admits(Operator.read(operator.file()).token())).isTrue();
    }

    @Test
    void save_directoryIsMissing_isReported_andSucceedsOnceItExists() throws IOException {
        Path file = directory.resolve("data/operator");
        Operator operator = Operator.create(file);

        assertThat(operator.refusal()).contains("cannot write its token to " + file);
        Files.createDirectory(file.getParent());

        assertThat(operator.save()).isEmpty();
        assertThat(operator.admits(Operator.read(file).token())).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/", "/dev/zero", "/proc/self/environ", "a\0b", "/nowhere"})
    void find_whatIsNoTokenFile_isEmpty(String named) {
        assertThat(Operator.find(named)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"rw-r--r--", "rw----rw-", "rw-----w-"})
    void read_fileOpenToOthers_isRefused(String permissions) throws IOException {
        Path file = file(TOKEN, permissions);
        assertThatIOException()
                .isThrownBy(() -> Operator.read(file))
                .withMessage(
                        "operator-file: %s: other users can read or write it. Run chmod o-rwx on"
                                + " it.",
                        file);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", " \n", "0123456789abcde", "two words of a token", "0123456789abcdé"})
    void read_noToken_isRefusedWithoutShowingIt(String text) throws IOException {
        Path file = file(text, "rw-------");
        assertThatIOException()
                .isThrownBy(() -> Operator.read(file))
                .withMessage(
                        "operator-file: %s: contains no valid token (expected: 16 to 256 printable"
                                + " ASCII characters without white space)",
                        file);
    }

    @Test
    void read_largeFile_isRefused() throws IOException {
        Path file = file("x".repeat(100_000), "rw-------");
        assertThatIOException()
                .isThrownBy(() -> Operator.read(file))
                .withMessageContaining("too large (expected: at most 4096 bytes)");
    }

    @Test
    void read_noFile_isRefused() {
        Path file = directory.resolve("nothing");
        assertThatIOException()
                .isThrownBy(() -> Operator.read(file))
                .withMessage("operator-file: %s: no such file", file);
    }

    @Test
    void read_fileOfAnotherUser_isRefused() throws IOException {
        Path file = file(TOKEN, "---------");
        assumeFalse(Files.isReadable(file), "skipped: root may read every file");
        assertThatIOException()
                .isThrownBy(() -> Operator.read(file))
                .withMessage("operator-file: %s: this user cannot read it", file);
    }
}
