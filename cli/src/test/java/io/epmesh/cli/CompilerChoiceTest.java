package io.epmesh.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The launcher gives the optimizing compiler, level 4, only to peers whose relay is on. The
/// virtual machine prints its flags here, and runs no peer.
@Tag("integration")
final class CompilerChoiceTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource({
        "start --relay-port 5,         '',     '',                     1",
        "start --relay module,         '',     '',                     4",
        "takeover --mesh-host=mesh,    '',     '',                     4",
        "start,                        module, '',                     4",
        "start --relay=off,            module, '',                     1",
        "start --config FILE,          '',     ' relay = all # on',    4",
        "start --config=FILE,          '',     mesh-host=mesh,         4",
        "start --config FILE,          '',     'relay = off # or all', 1",
        "start --config FILE,          off,    relay=all,              1",
        "start --config /no/such/file, '',     '',                     1",
        "names,                        module, '',                     1"
    })
    void level_followsTheRelay(String words, String variable, String line, int level)
            throws IOException {
        Path file = Files.writeString(directory.resolve("epmesh.conf"), line);
        ProcessBuilder launcher = new ProcessBuilder("../bin/epmesh").redirectErrorStream(true);
        launcher.command().addAll(List.of(words.replace("FILE", file.toString()).split(" ")));
        Files.createFile(directory.resolve("epmesh-cli-0.jar"));
        Map<String, String> environment = launcher.environment();
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("EPMESH_APP", directory.toString());
        environment.put("EPMESH_EPMD_PORT", "0");
        environment.put("EPMESH_RELAY", variable);
        environment.put("EPMESH_JAVA_OPTIONS", "-XX:+PrintCommandLineFlags -version");

        try (BufferedReader output = launcher.start().inputReader()) {
            assertThat(output.readAllAsString()).contains("-XX:TieredStopAtLevel=" + level);
        }
    }
}
