package io.epmesh.gossip.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that beacon traffic stays constant as the mesh grows, instead of every peer answering
/// each query.
class BeaconTimerTest {
    private static final long MILLI = 1_000_000;

    private final List<BeaconTimer> members = new ArrayList<>();
    private long now;

    @ParameterizedTest
    @ValueSource(ints = {1, 10, 500})
    void beacons_ofAWholeMesh_doNotGrowWithIt(int size) {
        SplittableRandom random = new SplittableRandom(size);
        for (int i = 0; i < size; i++) {
            members.add(new BeaconTimer(random, now));
        }
        beacons(2_000);
        assertThat(beacons(60_000)).as("at rest").isBetween(7, 20);
        members.forEach(each -> each.queryReceived(now));
        assertThat(beacons(1_001)).as("answers to a newcomer").isBetween(1, 5);
    }

    /// Counts beacons, each of which takes a millisecond to arrive.
    private int beacons(int millis) {
        int sent = 0;
        for (int i = 0; i < millis; i++) {
            now += MILLI;
            int due = (int) members.stream().filter(each -> each.dueIn(now) <= 0).count();
            if (due > 0) {
                members.forEach(each -> each.beaconSent(now));
            }
            sent += due;
        }
        return sent;
    }
}
