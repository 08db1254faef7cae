package io.epmesh.simulator;

import static io.epmesh.simulator.VirtualTime.MILLI;
import static io.epmesh.simulator.VirtualTime.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoundTripsTest {
    private final SimulatedMesh mesh = new SimulatedMesh(1, 3);
    private final SimulatedPeer peer = mesh.peer(1);

    @ParameterizedTest
    @CsvSource({"0, 1", "180, 1", "500, 2.5", "1000, 4"})
    void multiplier_followsTheRoundTripUntilTheLinkIsFastAgain(long millis, double expected) {
        peer.distance = millis * MILLI / 2;
        mesh.run(60 * SECOND);
        assertThat(peer.roundTrips.multiplier()).isCloseTo(expected, within(0.1));

        peer.distance = 0;
        mesh.run(20 * SECOND);
        assertThat(peer.roundTrips.multiplier()).isOne();
    }

    @Test
    void multiplier_whileProbesGetNoAnswer_staysOne() {
        mesh.run(5 * SECOND);
        mesh.network.split = 1;
        mesh.run(20 * SECOND);

        assertThat(peer.roundTrips.multiplier()).isOne();
    }
}
