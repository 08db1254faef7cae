package io.epmesh.scripts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Checkout;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that the plot of `benchmarks/README.md` shows the figures of that page.
@Tag("integration")
final class PlotTest {
    private static final Path ROOT = Checkout.ROOT;

    @Test
    void plot_drawnAgain_isUnchanged() throws Exception {
        Process plot =
                new ProcessBuilder(ROOT.resolve("bin/plot").toString())
                        .redirectErrorStream(true)
                        .start();
        String drawn = new String(plot.getInputStream().readAllBytes(), UTF_8);

        assertThat(plot.waitFor()).as(drawn).isZero();
        assertThat(Files.readString(ROOT.resolve("benchmarks/mesh.svg")))
                .as("run bin/plot > benchmarks/mesh.svg")
                .isEqualTo(drawn);
    }
}
