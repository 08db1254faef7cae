package io.epmesh.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the package's `preinst` with a `dpkg-divert` that changes nothing.
@Tag("integration")
@EnabledOnOs(OS.LINUX)
final class UpgradeCheckTest {
    private static final Result ACCEPTED = new Result(0, "diverted\n");

    private record Result(int exit, String output) {}

    @TempDir private Path bin;

    @Test
    void upgrade_fromEachRelease_isAcceptedOnlyFromTheLast() throws Exception {
        String last = Release.all().getLast().version();
        for (Release release : Release.all()) {
            Result result = upgradeFrom(release.version());
            if (release.version().equals(last)) {
                assertThat(result).isEqualTo(ACCEPTED);
            } else {
                assertThat(result.exit()).isEqualTo(1);
                assertThat(result.output())
                        .contains("version %s is installed".formatted(release.version()))
                        .contains("Upgrade all hosts to " + last)
                        .doesNotContain("diverted");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.100.0", "100.0.0", "100.0.0+next"})
    void upgrade_fromAHigherNumber_isAccepted(String version) throws Exception {
        assertThat(upgradeFrom(version)).isEqualTo(ACCEPTED);
    }

    private Result upgradeFrom(String version) throws IOException, InterruptedException {
        Path divert = Files.writeString(bin.resolve("dpkg-divert"), "#!/bin/sh\necho diverted\n");
        Files.setPosixFilePermissions(divert, PosixFilePermissions.fromString("rwx------"));
        ProcessBuilder builder =
                new ProcessBuilder("sh", "packaging/debian/preinst", "upgrade", version)
                        .directory(Checkout.ROOT.toFile())
                        .redirectErrorStream(true);
        builder.environment().put("PATH", bin + ":" + System.getenv("PATH"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), output);
    }
}
