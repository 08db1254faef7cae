package io.epmesh.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The launcher finds its files through any kind of link, and fails closed. A script stands in for
/// the virtual machine.
@Timeout(120)
@Tag("integration")
class LinkedLauncherTest {
    @TempDir private Path directory;

    @BeforeEach
    void install() throws IOException {
        script("package/bin/epmesh", Files.readString(Checkout.file("bin/epmesh")));
        script("package/bin/epmd", Files.readString(Checkout.file("bin/epmd")));
        script("package/lib/launch.sh", Files.readString(Checkout.file("bin/lib/launch.sh")));
        script("package/lib/hold-port.pl", "exec @ARGV;\n");
        for (String program : List.of("java", "javac")) {
            script("package/lib/runtime/bin/" + program, "#!/bin/sh\necho \"$@\"\n");
        }
        script("package/lib/runtime/release", "JAVA_VERSION=\"25\"\n");
        link("bin", Path.of("package/bin"));
        link("epmesh", Path.of("bin/epmesh"));
        link("source", Checkout.file("bin").toRealPath());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "bin/epmesh version",
                "./epmesh version",
                "sh epmesh version",
                "cd bin && ./epmesh version",
                "LISTEN_PID=$$ LISTEN_FDS=1 exec bin/epmd -systemd",
                "JAVA_HOME=$PWD/package/lib/runtime EPMESH_APP=. source/epmesh version"
            })
    void launcher_throughASymlink_startsTheJvm(String command) throws Exception {
        Process shell =
                new ProcessBuilder("sh", "-c", command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        assertThat(new String(shell.getInputStream().readAllBytes(), UTF_8)).contains(" -jar ");
        assertThat(shell.waitFor()).isZero();
    }

    @Test
    void packagedConfiguration_isNamedByAPackageOnly() throws Exception {
        String count = "%s forget h1 | grep -c epmesh.config=/etc/epmesh.conf";
        String source = "JAVA_HOME=$PWD/package/lib/runtime EPMESH_APP=. source/epmesh";

        assertThat(evaluate("echo ERL_AFLAGS=$(%s)".formatted(count.formatted("bin/epmesh"))))
                .isEqualTo("0 1\n");
        assertThat(evaluate("echo ERL_AFLAGS=$(%s)".formatted(count.formatted(source))))
                .isEqualTo("0 0\n");
    }

    /// The fake `java` fails as a real JVM does, with a message on standard output.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "bin/epmesh env --tls",
                "bin/epmesh env --epmd-port 1 --tls=yes",
                "rm package/lib/runtime/bin/java; bin/epmesh env --tls",
                "rm package/lib/launch.sh; bin/epmesh env --tls",
                "JAVA_HOME=$PWD/package/lib/runtime EPMESH_APP=. source/epmesh env --tls"
            })
    void envTls_anyFailure_setsAFlagThatStopsErlang(String command) throws Exception {
        script("package/lib/runtime/bin/java", "#!/bin/sh\necho 'Error (VM'; exit 1\n");
        assertThat(evaluate(command))
                .isEqualTo("1 -args_file /dev/null/epmesh-env-failed/tls/vm.args -hidden\n");
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void envTls_programAnswers_addsNothing(String last, int exit) throws Exception {
        script(
                "package/lib/runtime/bin/java",
                "#!/bin/sh\necho export ERL_AFLAGS=own; echo %1$s; %1$s\n".formatted(last));
        assertThat(evaluate("bin/epmesh env --tls")).isEqualTo(exit + " own\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"000", "077"})
    void launcher_underAnyUmask_setsItsOwn(String umask) throws Exception {
        script("package/lib/runtime/bin/java", "#!/bin/sh\necho ERL_AFLAGS=$(umask)\n");
        assertThat(evaluate("umask " + umask + "; bin/epmesh start")).isEqualTo("0 0026\n");
    }

    /// Simulates musl: the dynamic loader that `java` needs is missing, and so are the glibc
    /// loaders that the launcher looks for.
    @Test
    void package_withoutGlibc_namesTheArchive() throws Exception {
        String launch = Files.readString(directory.resolve("package/lib/launch.sh"));
        script("package/lib/launch.sh", launch.replace("/ld-linux", "/missing"));
        script("package/lib/runtime/bin/java", "#!/lib/missing.so\n");

        assertThat(evaluate("bin/epmesh version 2>errors; echo ERL_AFLAGS=$?")).isEqualTo("0 2\n");
        assertThat(directory.resolve("errors"))
                .content()
                .contains("glibc", "archive without a runtime")
                .doesNotContain("not found");
    }

    /// The exit code of `eval`, and the flags after it.
    private String evaluate(String command) throws IOException {
        String script = "ERL_AFLAGS=-hidden; eval \"$(" + command + ")\"; echo $? $ERL_AFLAGS";
        Process shell =
                new ProcessBuilder("sh", "-c", script).directory(directory.toFile()).start();
        return new String(shell.getInputStream().readAllBytes(), UTF_8);
    }

    private void script(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private void link(String name, Path target) throws IOException {
        Files.createSymbolicLink(directory.resolve(name), target);
    }
}
