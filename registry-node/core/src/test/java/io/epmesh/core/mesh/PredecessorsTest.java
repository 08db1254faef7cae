package io.epmesh.core.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Changes;
import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.names.MeshState;
import io.epmesh.names.PeerDescription;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PredecessorsTest {
    private final MeshState mesh = new MeshState();

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1, h1, ORPHANED, PROVEN, 2, true",
        "10.0.0.1, h1, LIVING, GONE, 1, false",
        "10.0.0.2, h1, ORPHANED, GONE, 1, true",
        "10.0.0.2, h1, ORPHANED, GONE, 2, false",
        "10.0.0.2, h1, ORPHANED, PROVEN, 1, false",
        "10.0.0.1, h2, ORPHANED, GONE, 1, true",
        "10.0.0.1, h2, ORPHANED, ACCEPTS, 1, false",
        "10.0.0.2, h2, ORPHANED, GONE, 1, false"
    })
    void find_needNameAndAddressOrNodesThatAreGone(
            String address,
            String host,
            Phase phase,
            EntryCheckResult node,
            int startedLast,
            boolean retired) {
        mesh.restart(startedLast);
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(2, address, host);
        mesh.register(2, MeshState.verified("app@" + host, 4000));
        mesh.phase(2, phase);
        mesh.setCheckResults(2, Map.of("app", node));

        Changes changes = new Changes(Map.of(), Set.of(MeshState.id(2)), Set.of());
        assertThat(Predecessors.find(mesh.table(1), changes)).hasSize(retired ? 1 : 0);
    }

    @Test
    void find_orphanThatReportedOurNameAsDuplicate_isSkipped() {
        mesh.restart(1);
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(2, "10.0.0.2", "h1");
        PeerDescription other = mesh.table(1).description(MeshState.id(2)).orElseThrow();
        mesh.describe(2, other.toBuilder().sameNamePeers(List.of(MeshState.id(1))).build());
        mesh.phase(2, Phase.ORPHANED);

        assertThat(Predecessors.find(mesh.table(1), mesh.changes())).isEmpty();
    }
}
