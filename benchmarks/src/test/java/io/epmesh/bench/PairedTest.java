package io.epmesh.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

class PairedTest {
    @Test
    void of_driftingRuns_dividesWithinEachPair() {
        // The ratio of the two medians would be 1.5.
        assertThat(Paired.of(new double[] {30, 10, 80}, new double[] {10, 20, 40}))
                .isEqualTo(new Paired(2, 0.5, 3));
    }

    @Test
    void of_tenPairs_keepsOutliersInTheRange() {
        double[] ours = {100, 2, 3, 4, 5, 6, 7, 8, 9, 1};
        double[] theirs = {1, 1, 1, 1, 1, 1, 1, 1, 1, 100};
        assertThat(Paired.of(ours, theirs)).isEqualTo(new Paired(5.5, 0.01, 100));
    }

    @Test
    void of_onePair_isItsRatio() {
        assertThat(Paired.of(new double[] {6}, new double[] {2})).isEqualTo(new Paired(3, 3, 3));
    }

    @Test
    void of_missingRuns_throws() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Paired.of(new double[1], new double[2]));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Paired.of(new double[0], new double[0]));
    }

    @Test
    void cell_anyMagnitude_keepsSignificantDigits() {
        assertThat(new Paired(0.944, 0.00528, 1.4).cell()).isEqualTo("0.94 (0.0053..1.40)");
        assertThat(new Paired(75.24, -0.5, 1234.4).cell()).isEqualTo("75.2 (-0.50..1,234)");
        assertThat(new Paired(1, 0, Double.POSITIVE_INFINITY).cell())
                .isEqualTo("1.00 (0..Infinity)");
    }

    @Test
    void median_anyOrder_isTheMiddle() {
        assertThat(Paired.median(9, 1, 5)).isEqualTo(5);
        assertThat(Paired.median(9, 1, 5, 7)).isEqualTo(6);
    }
}
