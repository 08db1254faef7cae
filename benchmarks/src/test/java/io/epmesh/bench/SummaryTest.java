package io.epmesh.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

class SummaryTest {
    @Test
    void table_linesOfJavaAndErlang_hasOneRowForEach() {
        double[] ours = {3000, 1000, 8000};
        double[] theirs = {1000, 2000, 4000};
        List<String> lines =
                List.of(
                        Summary.line("lookups a second", ours, "epmd", theirs),
                        "µs for one lookup\t1.5 3.0\terl_epmd\t300.0 1.0e3");
        assertThat(Summary.table(lines).lines())
                .containsExactly(
                        "| what was measured | epmesh | compared with | ratio: median (min..max) | pairs |",
                        "|---|--:|--:|--:|--:|",
                        "| lookups a second | 3,000 | epmd: 2,000 | 2.00 (0.50..3.00) | 3 |",
                        "| µs for one lookup | 2.25 | erl_epmd: 650 | 0.0040 (0.0030..0.0050) | 2 |");
    }

    @Test
    void table_truncatedLine_throws() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Summary.table(List.of("lookups\t1 2")));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Summary.table(List.of("lookups\t1 2\tepmd\t1")));
    }
}
