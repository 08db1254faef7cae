package io.epmesh.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class FigureTest {
    private final Figure figure = new Figure();

    @Test
    void cell_manyTimes_showsMedianAndWorst() {
        for (long millis = 200; millis > 0; millis--) {
            figure.add(0, OptionalLong.of(millis * 1_000_000));
        }
        assertThat(figure.cell()).isEqualTo("100.5, 200.0 (200)");
    }

    @Test
    void cell_nothingArrived_showsNoTime() {
        figure.add(0, OptionalLong.empty());
        assertThat(figure.cell()).isEqualTo("NaN, NaN (1, 1 never)");
    }
}
