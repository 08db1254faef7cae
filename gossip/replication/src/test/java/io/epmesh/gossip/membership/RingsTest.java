package io.epmesh.gossip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RingsTest {
    @Test
    void adjacent_few_isEverybodyElse() {
        Set<PeerId> peers = peers(Rings.FULL_MESH_SIZE);
        for (PeerId peer : peers) {
            assertThat(rings(peers).adjacent(peer))
                    .hasSize(Rings.FULL_MESH_SIZE - 1)
                    .doesNotContain(peer);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {13, 100, 1_000})
    void adjacent_many_isMutualAndBounded(int count) {
        Map<PeerId, Set<PeerId>> mesh = mesh(peers(count));
        mesh.forEach((peer, neighbours) -> {
            assertThat(neighbours).hasSizeBetween(2, 2 * Rings.COUNT).doesNotContain(peer);
            for (PeerId neighbour : neighbours) {
                assertThat(mesh.get(neighbour)).contains(peer);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {13, 100, 1_000})
    void adjacent_many_reachesAllInFewSteps(int count) {
        Map<PeerId, Set<PeerId>> mesh = mesh(peers(count));
        PeerId first = mesh.keySet().iterator().next();
        assertThat(reached(mesh, first, 8)).isEqualTo(mesh.keySet());
    }

    /// The surviving peers have not noticed the loss yet, so they still have their old neighbours.
    @Test
    void adjacent_whenAFifthIsLostAtOnce_stillReachesTheOthers() {
        Map<PeerId, Set<PeerId>> mesh = mesh(peers(1_000));
        SplittableRandom random = new SplittableRandom(3);
        mesh.keySet().removeIf(_ -> random.nextInt(5) == 0);
        mesh.values().forEach(neighbours -> neighbours.retainAll(mesh.keySet()));
        PeerId first = mesh.keySet().iterator().next();
        assertThat(reached(mesh, first, 20).size()).isGreaterThan(mesh.size() * 99 / 100);
    }

    /// If releases computed the rings differently, the neighbour relation would not be mutual.
    @Test
    void adjacent_fixedPeers_isPartOfTheProtocol() {
        Set<PeerId> peers =
                Stream.iterate(new PeerId(0, 1), it -> new PeerId(0, it.low() + 1))
                        .limit(20)
                        .collect(Collectors.toSet());
        assertThat(rings(peers).adjacent(new PeerId(0, 1)))
                .extracting(PeerId::low)
                .containsExactly(5L, 9L, 12L, 15L);
        assertThat(rings(peers).linked(new PeerId(0, 2)))
                .extracting(PeerId::low)
                .containsExactly(6L, 13L, 16L);
    }

    @ParameterizedTest
    @ValueSource(ints = {13, 100, Limits.OWNERS})
    void linked_many_reachesAllInFewSteps(int count) {
        Map<PeerId, Set<PeerId>> mesh = mesh(peers(count), Rings::linked);
        PeerId first = mesh.keySet().iterator().next();
        assertThat(reached(mesh, first, 20)).isEqualTo(mesh.keySet());
    }

    @ParameterizedTest
    @ValueSource(ints = {13, 100})
    void linked_withoutAnyOnePeer_reachesAllOthers(int count) {
        Map<PeerId, Set<PeerId>> mesh = mesh(peers(count), Rings::linked);
        for (PeerId lost : mesh.keySet()) {
            Map<PeerId, Set<PeerId>> left = new HashMap<>(mesh);
            left.remove(lost);
            PeerId first = left.keySet().iterator().next();
            assertThat(reached(left, first, count)).contains(lost).hasSize(count);
        }
    }

    private static Set<PeerId> peers(int count) {
        SplittableRandom random = new SplittableRandom(count);
        return Stream.generate(() -> new PeerId(random.nextLong(), random.nextLong()))
                .limit(count)
                .collect(Collectors.toSet());
    }

    private static Rings rings(Set<PeerId> peers) {
        Rings rings = Rings.EMPTY;
        for (PeerId peer : peers) {
            rings = rings.plus(peer);
        }
        return rings;
    }

    private static Map<PeerId, Set<PeerId>> mesh(Set<PeerId> peers) {
        return mesh(peers, (rings, peer) -> rings.adjacent(peer));
    }

    private static Map<PeerId, Set<PeerId>> mesh(
            Set<PeerId> peers, BiFunction<Rings, PeerId, Set<PeerId>> neighbours) {
        Rings rings = rings(peers);
        return peers.stream()
                .collect(
                        Collectors.toMap(
                                Function.identity(), peer -> neighbours.apply(rings, peer)));
    }

    private static Set<PeerId> reached(Map<PeerId, Set<PeerId>> mesh, PeerId first, int steps) {
        Set<PeerId> reached = new HashSet<>(Set.of(first));
        Queue<PeerId> edge = new ArrayDeque<>(reached);
        for (int step = 0; step < steps; step++) {
            for (PeerId peer : List.copyOf(edge)) {
                edge.remove();
                mesh.getOrDefault(peer, Set.of()).stream().filter(reached::add).forEach(edge::add);
            }
        }
        return reached;
    }
}
