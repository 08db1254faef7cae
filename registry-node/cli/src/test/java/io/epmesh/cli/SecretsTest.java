package io.epmesh.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timing;
import io.epmesh.gossip.transport.KeySource;
import io.epmesh.gossip.transport.MeshKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that the mesh key is accepted in `EPMESH_KEY`, and that a secret given in the wrong place
/// is never printed.
class SecretsTest {
    /// Tokens, cookies and passwords, as their files have them.
    private static final List<String> SECRETS =
            List.of(
                    "Zq81/xGk2+Lw09aTTb3Zq81=",
                    "ZqABCDEFGHIJKLMNOPQR",
                    "dnsZqabcdefghijklmnopq==",
                    "Zqabcdefgh=Zqabcdefgh",
                    "Zq81@Zq81!Zq81,Zq81",
                    "[1,Zq81Zq81Zq81Zq81",
                    "Zq horse battery",
                    "db:5432:app:me:Zq81",
                    "USER=me\nPASSWORD=Zq81",
                    "operator-file Zq81",
                    "join jdbc:postgresql://me:Zq81@db/app?ssl=true");

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final List<Configuration> started = new ArrayList<>();
    private Path file;
    private String text;
    private String base64;

    @BeforeEach
    void key(@TempDir Path directory) throws IOException {
        file = directory.resolve("mesh.pem");
        MeshKey.create(file);
        text = Files.readString(file);
        base64 = Base64.getMimeEncoder().encodeToString(text.getBytes(UTF_8));
    }

    @Test
    void keyVariable_anyEncoding_isReadAndNeverShown() throws IOException {
        for (String form :
                List.of(
                        text,
                        base64,
                        '"' + text.replace("\n", "\\n") + '"',
                        text.replace("\n", " "),
                        base64.replace("\r\n", ""))) {
            assertThat(start(Map.of("EPMESH_KEY", form), "--node-tls")).isZero();
            assertThat(source().read()).isEqualTo(MeshKey.read(file));
            assertHasNoKey(started.toString());
        }
    }

    @Test
    void variable_withoutAKey_isAnError_notAPeerInClearText() {
        for (String wrong : List.of(file.toString(), "secret!", text.substring(0, 60))) {
            start(Map.of("EPMESH_KEY", wrong));
            assertThatThrownBy(source()::read)
                    .hasMessageStartingWith("EPMESH_KEY holds no key")
                    .hasMessageNotContaining(wrong);
        }
    }

    @Test
    void variable_losesToTheFlag_andConflictsWithTheOtherVariable() {
        start(Map.of("EPMESH_KEY", text), "--key-file", file.toString());
        assertThat(source().file()).contains(file);
        assertThat(start(Map.of("EPMESH_KEY", text, "EPMESH_KEY_FILE", file.toString())))
                .isEqualTo(ExitCode.USAGE);
    }

    @Test
    void key_inAnyOtherPlace_isRefusedAndNotEchoed() {
        for (String form : List.of(text, base64, text.lines().toList().get(1))) {
            for (ConfigurationKey key : ConfigurationKey.values()) {
                start(Map.of(key.variable(), form));
                start(Map.of(), "--" + key.key() + "=" + form);
            }
            start(Map.of(), form);
            start(Map.of(), "--config", form);
        }
        start(Map.of(), "--config", file.toString());
        assertThat(started).isEmpty();
        assertHasNoKey(output.toString(UTF_8));
    }

    @Test
    void keyFile_importedAsMappings_isNotEchoed() {
        assertThat(run("mappings", Map.of(), "import", file.toString())).isEqualTo(ExitCode.USAGE);
        assertHasNoKey(output.toString(UTF_8));
    }

    @Test
    void secretFile_asConfiguration_isNotEchoed() throws IOException {
        for (String secret : SECRETS) {
            Files.writeString(file, secret + "\n");
            for (String command : List.of("start", "doctor", "env", "names")) {
                output.reset();
                assertThat(run(command, Map.of(), "--epmd-port=1", "--config=" + file)).isNotZero();
                assertThat(output.toString(UTF_8)).contains(file + ":1").doesNotContain("Zq");
            }
        }
    }

    @Test
    void secretFile_importedAsMappings_isNotEchoed() throws IOException {
        for (String secret : SECRETS) {
            Files.writeString(file, secret + "\n");
            output.reset();
            assertThat(run("mappings", Map.of(), "import", "" + file)).isEqualTo(ExitCode.USAGE);
            assertThat(output.toString(UTF_8)).contains(file + ":1").doesNotContain("Zq");
        }
    }

    @Test
    void secretOrConfiguration_asLogFile_isRefused() throws IOException {
        assertThat(start(Map.of(), "--log-file=" + file)).isEqualTo(ExitCode.USAGE);
        Files.writeString(file, SECRETS.getFirst());
        assertThat(start(Map.of(), "--log-file=" + file)).isEqualTo(ExitCode.USAGE);
        Files.writeString(file, "http = off\n");
        for (String option : List.of("--config=", "--join-password-file=")) {
            assertThat(start(Map.of(), "--log-file=" + file, option + file))
                    .isEqualTo(ExitCode.USAGE);
        }
        assertThat(output.toString(UTF_8).lines())
                .hasSize(4)
                .allMatch(it -> it.contains("log-file: "));
    }

    @Test
    void tokenOrPassword_inPlaceOfItsFile_isNotEchoed() {
        start(Map.of("EPMESH_OPERATOR_FILE", "/Zq81/xGk2+Lw09aTTb3Zq81="));
        start(Map.of("EPMESH_JOIN_PASSWORD_FILE", "Zq81"));
        assertThat(started).isEmpty();
        assertThat(output.toString(UTF_8)).contains("no such file").doesNotContain("Zq81");
    }

    @Test
    @Tag("integration")
    void pipe_isReadOnce_andItsKeyStays() throws Exception {
        String pipe = file + ".pipe";
        assertThat(new ProcessBuilder("mkfifo", "-m600", pipe).start().waitFor()).isZero();
        Process writer = new ProcessBuilder("cp", file.toString(), pipe).start();
        try {
            start(Map.of(), "--key-file", pipe);
            assertThat(source().file()).isEmpty();
            assertThat(source().read()).isEqualTo(MeshKey.read(file));
            Files.delete(Path.of(pipe));
            assertThat(source().read()).isEqualTo(MeshKey.read(file));
        } finally {
            writer.destroy();
        }
    }

    private void assertHasNoKey(String shown) {
        assertThat(shown)
                .doesNotContain(
                        text.lines().toList().get(1).substring(40), base64.substring(90, 140));
    }

    private KeySource source() {
        return started.getLast().gossip().key().orElseThrow();
    }

    private int start(Map<String, String> environment, String... options) {
        return run("start", environment, options);
    }

    private int run(String command, Map<String, String> environment, String... options) {
        PrintStream both = new PrintStream(output, true, UTF_8);
        List<String> words = new ArrayList<>(List.of(options));
        words.addFirst(command);
        return Epmesh.run(
                new Terminal(both, both, environment, Timing.REAL),
                configuration -> {
                    started.add(configuration);
                    return ExitCode.OK;
                },
                words.toArray(String[]::new));
    }
}
