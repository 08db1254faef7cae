package io.epmesh.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.simulator.ScaleRun.Event;
import io.epmesh.simulator.ScaleRun.Row;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ScaleRunTest {
    /// The simulated peers share state copy-on-write, so this also fails if one changes a shared
    /// copy.
    @ParameterizedTest
    @EnumSource
    void of_eachEvent_peersAgreeAgainWithoutAFalseAlarm(Event event) {
        Row row = ScaleRun.of(event, 30, 1);
        assertThat(row.falseAlarms()).isZero();
        assertThat(row.idleMessages()).isBetween(1.0, 2.0);
        assertThat(row.messages()).isPositive();
    }
}
