package io.epmesh.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/// Runs a test's main class in a separate JVM, for example with another locale, no network or fewer
/// privileges.
public final class RestrictedJvm {
    private RestrictedJvm() {}

    /// Skips the calling test if the wrapper does not work here.
    ///
    /// @param wrapper a shell command that runs its arguments, such as `unshare --net`
    /// @return all that the program has printed
    public static String run(String wrapper, Class<?> main, String argument) throws Exception {
        assumeTrue(
                new ProcessBuilder("sh", "-c", wrapper + " true").start().waitFor() == 0,
                "needs " + wrapper);
        String classes =
                System.getProperty("jdk.module.path", "")
                        + ":"
                        + System.getProperty("java.class.path");
        Process process =
                new ProcessBuilder(
                                "sh",
                                "-c",
                                wrapper + " \"$@\"",
                                "sh",
                                System.getProperty("java.home") + "/bin/java",
                                "-XX:TieredStopAtLevel=1",
                                "--enable-native-access=ALL-UNNAMED",
                                "-cp",
                                classes,
                                main.getName(),
                                argument)
                        .redirectErrorStream(true)
                        .start();
        String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(printed).isZero();
        return printed;
    }
}
