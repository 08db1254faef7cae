package io.epmesh.simulator;

import static io.epmesh.simulator.VirtualTime.MILLI;
import static io.epmesh.simulator.VirtualTime.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.PeerId;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingValue;
import io.epmesh.names.NodeMapping;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The randomized runs show that a peer warns when it may lack another peer's writes. These tests
/// show that it does not warn or wait without need.
final class BarrierTest {
    private final List<Set<PeerId>> warnings = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(ints = {3, 12, 40})
    void healthyMesh_underConstantWrites_givesNoWarning(int size) {
        SimulatedMesh mesh = SimulatedMesh.toMeasure(1, size);
        for (int i = 0; i < 300; i++) {
            put(mesh, mesh.peer(1 + i % size));
            mesh.catchUp(mesh.peer(1), warnings::add);
            mesh.run(5 * MILLI);
        }
        mesh.run(SECOND);

        assertThat(warnings).hasSize(300).containsOnly(Set.of());
    }

    @Test
    void member_reachedOnlyThroughAnother_givesNoWarning() {
        SimulatedMesh mesh = settled();
        mesh.block(mesh.peer(1), mesh.peer(3));
        mesh.block(mesh.peer(3), mesh.peer(1));
        mesh.run(20 * SECOND);

        mesh.catchUp(mesh.peer(1), warnings::add);
        mesh.run(2 * SECOND);

        assertThat(warnings).containsExactly(Set.of());
    }

    @Test
    void silentMember_delaysOnlyTheFirstRequest() {
        SimulatedMesh mesh = settled();
        mesh.peer(3).freeze();
        Set<PeerId> silent = Set.of(mesh.peer(3).id());

        mesh.catchUp(mesh.peer(1), warnings::add);
        mesh.run(1_100 * MILLI);
        mesh.catchUp(mesh.peer(1), warnings::add);
        mesh.run(400 * MILLI);

        assertThat(warnings).containsExactly(silent, silent);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void distantMember_hasJustWritten_givesNoWarning(int roundTripSeconds) {
        SimulatedMesh mesh = withDistantThird(roundTripSeconds * SECOND);

        put(mesh, mesh.peer(3));
        mesh.catchUp(mesh.peer(1), warnings::add);
        mesh.catchUp(mesh.peer(2), warnings::add);
        mesh.catchUp(mesh.peer(3), warnings::add);
        mesh.run(10 * SECOND);

        assertThat(warnings).hasSize(3).containsOnly(Set.of());
    }

    @Test
    void silentMember_onAFastLink_getsNoMoreTimeBecauseOfADistantOne() {
        SimulatedMesh mesh = withDistantThird(800 * MILLI);
        mesh.peer(2).freeze();

        mesh.catchUp(mesh.peer(1), warnings::add);
        mesh.run(1_100 * MILLI);

        assertThat(warnings).containsExactly(Set.of(mesh.peer(2).id()));
    }

    @Test
    void restartedPeer_holdsARequestUntilItHasTheMappings() {
        SimulatedMesh mesh = settled();
        SimulatedPeer late = mesh.peer(3);
        mesh.crash(late);
        put(mesh, mesh.peer(1));
        mesh.run(SECOND);
        mesh.start(late);

        List<Integer> known = new ArrayList<>();
        mesh.catchUp(
                late,
                warned -> {
                    warnings.add(warned);
                    known.add(late.shown().mappings().size());
                });
        mesh.run(4 * SECOND);

        assertThat(known).containsExactly(1);
        assertThat(warnings).containsExactly(Set.of());
    }

    private static SimulatedMesh settled() {
        SimulatedMesh mesh = new SimulatedMesh(1, 3);
        mesh.run(15 * SECOND);
        return mesh;
    }

    private static SimulatedMesh withDistantThird(long roundTrip) {
        SimulatedMesh mesh = settled();
        mesh.peer(3).distance = roundTrip / 2;
        mesh.network.distance(roundTrip / 2);
        mesh.run(30 * SECOND);
        return mesh;
    }

    private static void put(SimulatedMesh mesh, SimulatedPeer peer) {
        NodeMapping mapping =
                new NodeMapping(
                        FullName.parse("db@x"),
                        new MappingValue(Optional.empty(), 1, false, false),
                        "10.0.0.9",
                        "h" + peer.number,
                        Optional.empty());
        mesh.write(peer, mapping.key(), Optional.of(mapping.encode()));
    }
}
