package io.epmesh.core.seeds;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// `-Depmesh.nodes.seeds=17..17` replays one seed, and prints its events and effects.
class NodeSeedsTest {
    @Test
    void simulation_allSeeds_keepInvariants() {
        String[] range = System.getProperty("epmesh.nodes.seeds", "1..500").split("\\.\\.", 2);

        assertThat(SimulatedHost.firstFailure(Long.parseLong(range[0]), Long.parseLong(range[1])))
                .isEmpty();
    }
}
