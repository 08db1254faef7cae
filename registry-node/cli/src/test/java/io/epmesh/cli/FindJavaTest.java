package io.epmesh.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Checkout;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// How the launcher finds Java and Maven, on a `PATH` that has neither. Scripts stand in for them.
@Timeout(120)
@Tag("integration")
final class FindJavaTest {
    /// Shell functions that create fake JDKs, and a minimal `PATH`. The fakes have version 99, so
    /// that they win over any real JDK.
    private static final String PREPARE =
            """
            script() { mkdir -p "${1%/*}"; printf '#!/bin/sh\\n%s\\n' "$2" >"$1"; chmod +x "$1"; }
            jre() { script "$1/bin/java" 'echo "$0"'; echo 'JAVA_VERSION="99.0.1"' >"$1/release"; }
            jdk() { jre "$1"; script "$1/bin/javac" ''; }
            mkdir path; cp -R "$0" bin
            for it in chmod cp date head ln mkdir mv printenv rm sed sort tail; do
                ln -s "$(command -v $it)" path
            done
            export PATH="$PWD/path" HOME="$PWD/my home" HOMEBREW_PREFIX="$PWD/my home/brew"
            """;

    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "brew/opt/openjdk/libexec",
                "brew/opt/openjdk@99/libexec/openjdk.jdk/Contents/Home",
                ".linuxbrew/opt/openjdk/libexec",
                ".sdkman/candidates/java/99-tem",
                ".asdf/installs/java/temurin-99",
                ".local/share/mise/installs/java/99",
                ".jdks/jdk-99/Contents/Home",
                ".jdks/conda/lib/jvm"
            })
    void checkout_findsTheJdkOfAnInstaller(String place) throws IOException {
        assertThat(shell("jdk \"$HOME/%s\"; EPMESH_APP=. bin/epmesh version".formatted(place)))
                .endsWith(place + "/bin/java\n");
    }

    @Test
    void archive_needsNoCompiler() throws IOException {
        String archive = "mv bin/lib lib; rm -r bin/build-lib; ";
        assertThat(shell(archive + "jre jre; JAVA_HOME=jre bin/epmesh version"))
                .isEqualTo("jre/bin/java\n");
    }

    @Test
    void checkout_withoutMaven_buildsWithTheWrapper() throws IOException {
        String script =
                """
                script ./mvnw 'echo "built by $JAVA_HOME"; mkdir registry-node/cli/target/app; : >registry-node/cli/target/app/a.jar'
                jdk "$HOME/.jdks/99"; bin/epmesh version
                """;
        assertThat(shell(script)).containsPattern("built by .*/99\n").endsWith("/99/bin/java\n");
    }

    @ParameterizedTest
    @CsvSource({"3.8.7, wrapper", "3.9.11, wrapper", "3.10.0, Maven 3.10.0", "4.0.0, Maven 4.0.0"})
    void checkout_usesTheInstalledMavenOnlyIfItIsNewEnough(String version, String builder)
            throws IOException {
        String script =
                """
                script ./mvnw 'echo wrapper'; script path/mvn 'echo Apache Maven %s'
                root=.; . bin/build-lib/build.sh; build_maven
                """
                        .formatted(version);
        assertThat(shell(script)).endsWith(builder + "\n");
    }

    /// The fake `java` answers as `epmesh shell` does, with a command for the launcher to run.
    @Test
    void checkout_leavesTheUsersVariablesAlone() throws IOException {
        String script =
                """
                jdk "$HOME/.jdks/99"; script "$HOME/.jdks/99/bin/java" 'echo printenv; exit 75'
                JAVA_HOME=old app=a root=r self=s EPMESH_APP=. bin/epmesh shell
                """;
        assertThat(shell(script).lines()).contains("JAVA_HOME=old", "app=a", "root=r", "self=s");
    }

    @ParameterizedTest
    @CsvSource({
        "brew, true, brew install openjdk",
        "apt-cache, echo Filename: a.deb, sudo apt-get install temurin-25-jdk",
        "apt-cache, exit 100, curl -fL https://api.adoptium.net/v3/binary/latest/25/ga/",
        "conda, true, conda create -y -p ~/.jdks/conda -c conda-forge openjdk=25"
    })
    void noJdk_namesACommandOfThisSystem(String tool, String body, String advice)
            throws IOException {
        String script =
                """
                script path/id 'echo 501'; script path/uname 'echo other'; script path/%s '%s'
                . bin/lib/jdk.sh; jdk_home no-jdk-has-this
                """
                        .formatted(tool, body);
        assertThat(shell(script)).contains(advice).hasLineCount(2);
    }

    private String shell(String script) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(
                                "sh",
                                "-ec",
                                PREPARE + script,
                                "" + Checkout.file("bin").toRealPath())
                        .directory(directory.toFile())
                        .redirectErrorStream(true);
        builder.environment().keySet().removeIf(it -> !it.equals("PATH"));
        return new String(builder.start().getInputStream().readAllBytes(), UTF_8);
    }
}
