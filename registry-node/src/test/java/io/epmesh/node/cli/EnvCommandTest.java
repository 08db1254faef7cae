package io.epmesh.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EnvCommandTest {
    private final ByteArrayOutputStream said = new ByteArrayOutputStream();

    @Tag("integration")
    @Test
    void env_noPeerYet_writesAFileForTheUser_andQuotesItsPath(@TempDir Path directory)
            throws Exception {
        Path home = directory.resolve("it's $HOME");
        assertThat(env(home, Map.of("EPMESH_DNS", "127.0.0.1:5353"))).isZero();
        Process shell =
                new ProcessBuilder("sh", "-c", text() + "cat \"$ERL_INETRC\"; echo $ERL_EPMD_PORT")
                        .start();
        assertThat(shell.getInputStream())
                .asString(StandardCharsets.UTF_8)
                .contains("{127,0,0,1}, 5353")
                .endsWith("\n1\n");
    }

    @Test
    void extend_keepsBytesAndPermissions(@TempDir Path home) throws Exception {
        Path own = Files.write(home.resolve("own"), new byte[] {'%', (byte) 0xe9});
        Files.setPosixFilePermissions(own, PosixFilePermissions.fromString("rw-r-----"));
        assertThat(env(home, Map.of(), "--extend", own.toString())).isZero();
        assertThat(own).content(StandardCharsets.ISO_8859_1).startsWith("%é\n").contains("4373");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(own)))
                .isEqualTo("rw-r-----");
    }

    @Test
    void env_ownFileIsMissing_exportsNothing(@TempDir Path home) {
        assertThat(env(home, Map.of("ERL_INETRC", home + "/missing"))).isEqualTo(2);
        assertThat(text()).contains("ERL_INETRC: cannot read").doesNotContain("export");
    }

    @Test
    void env_dnsIsOff_saysWhatToSet(@TempDir Path home) {
        assertThat(env(home, Map.of("EPMESH_DNS", "off"))).isEqualTo(1);
        assertThat(text()).contains("Set dns to a free").doesNotContain("export");
    }

    private String text() {
        return said.toString(StandardCharsets.UTF_8);
    }

    private int env(Path home, Map<String, String> variables, String... options) {
        Map<String, String> all = new HashMap<>(variables);
        all.putAll(
                Map.of("HOME", "" + home, "EPMESH_DATA_DIR", "" + home, "EPMESH_EPMD_PORT", "1"));
        PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);
        return Epmesh.run(
                new Terminal(out, out, all),
                _ -> 1,
                Stream.concat(Stream.of("env"), Stream.of(options)).toArray(String[]::new));
    }
}
