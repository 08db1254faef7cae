package io.epmesh.core.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.core.mesh.OrphanCheckResults.Probe;
import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Key;
import io.epmesh.names.PublishedNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// A bad network path from the verifier must not withdraw healthy nodes from the whole mesh. In the
/// expected texts, each round has a `+` if the verifier left the node listed, and a `-` if it
/// withdrew the node.
class OrphanCheckResultsTest {
    private static final Key NODE = PublishedNode.key("a");

    private final OrphanCheckResults verifier = new OrphanCheckResults(0);
    private PMap<Key, EntryCheckResult> verification = HashTreePMap.empty();
    private long now;

    @Test
    void nodeThatIsLongGone_isProbedOnceAMinute_andOthersInEachRound() {
        Key gone = PublishedNode.key("gone");
        PMap<Key, EntryCheckResult> verification =
                HashTreePMap.singleton(gone, EntryCheckResult.GONE)
                        .plus(PublishedNode.key("running"), EntryCheckResult.PROVEN);
        OrphanCheckResults results = new OrphanCheckResults(0);

        List<Integer> probedAt = new ArrayList<>();
        for (int second = 0; second <= 180; second += 10) {
            Set<Key> skipped = results.skippedInRound(verification, second * 1_000_000_000L);
            assertThat(skipped).isSubsetOf(gone);
            if (skipped.isEmpty()) {
                probedAt.add(second);
            }
        }

        assertThat(probedAt).containsExactly(0, 10, 20, 60, 120, 180);
    }

    @Test
    void unreachable_forTheVerifierOnly_staysListedUntilItDies() {
        assertThat(rounds(Probe.UNREACHABLE, Probe.PROVEN)).isEqualTo("+++++");
        assertThat(rounds(Probe.UNREACHABLE, Probe.REFUSED)).isEqualTo("++---");
    }

    @Test
    void unreachable_forAll_isWithdrawnUntilAWitnessReachesIt() {
        assertThat(rounds(Probe.UNREACHABLE, Probe.UNREACHABLE)).isEqualTo("++---");
        assertThat(rounds(Probe.UNREACHABLE, Probe.ACCEPTS)).isEqualTo("-++++");
    }

    @Test
    void refused_forAll_isWithdrawnAtOnce() {
        assertThat(rounds(Probe.PROVEN, Probe.UNREACHABLE)).isEqualTo("+++++");
        assertThat(rounds(Probe.REFUSED, Probe.REFUSED)).isEqualTo("-----");
    }

    @Test
    void refused_byTheVerifiersFirewall_doesNotFlap() {
        assertThat(rounds(Probe.REFUSED, Probe.PROVEN)).isEqualTo("-++++");
    }

    private String rounds(Probe ofVerifier, Probe ofWitness) {
        StringBuilder listed = new StringBuilder();
        for (int round = 0; round < 5; round++) {
            verification = verifier.ofVerifier(verification, Map.of(NODE, ofVerifier), now);
            listed.append(verification.get(NODE) == EntryCheckResult.GONE ? '-' : '+');
            if (OrphanCheckResults.needsWitness(verification, NODE)) {
                verification = OrphanCheckResults.ofWitness(verification, Map.of(NODE, ofWitness));
            }
            now += OrphanCheckResults.WITNESS_NANOS / 2;
        }
        return listed.toString();
    }
}
