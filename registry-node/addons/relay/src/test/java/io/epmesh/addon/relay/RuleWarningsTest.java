package io.epmesh.addon.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.RuleRequest;
import io.epmesh.addon.relay.rules.RuleResult.RuleWarning;
import io.epmesh.addon.relay.rules.Sides;
import io.epmesh.gossip.Snapshot;
import io.epmesh.names.MeshState;
import io.epmesh.names.PeerDescription;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RuleWarningsTest {
    private final MeshState mesh = new MeshState();

    @Test
    void warnings_patternMatchesOnlyUnlistedHostPart_reportUnattributed() {
        assertThat(warnings("*@db.test"))
                .containsExactly(
                        new RuleWarning(RuleWarning.Kind.UNATTRIBUTED, "a@db.test", "b@h2"));
        assertThat(warnings("a@db.test")).isEmpty();
        assertThat(warnings("h1")).isEmpty();
    }

    @Test
    void warnings_orphanedRelayWithMatchingNode_reportSilent() {
        mesh.describe(
                3,
                new PeerDescription(4369, "1", "10.0.0.3:4370", List.of("h3"), List.of("10.0.0.3"))
                        .toBuilder().relayPort(4372).build());
        mesh.phase(3, Snapshot.Phase.ORPHANED);
        assertThat(warnings("h1")).isEmpty();

        mesh.register(3, MeshState.verified("z@h3", 1));

        assertThat(warnings("h1"))
                .containsExactly(
                        new RuleWarning(
                                RuleWarning.Kind.SILENT, "h3 (%s)".formatted(MeshState.id(3)), ""));
    }

    private List<RuleWarning> warnings(String side) {
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.register(1, MeshState.assumed("a@h1", 1));
        CableView cable =
                new CableView(
                        "a@db.test",
                        "b@h2",
                        CableView.State.JOINED,
                        Treatment.OPEN,
                        Duration.ZERO,
                        0,
                        0,
                        false,
                        NotResumableReason.UNKNOWN);
        Sides sides = Sides.parse(List.of(side), List.of("*"));
        return new RuleWarnings(
                        new RuleRequest(sides, Effect.stall(), false, Optional.empty()),
                        mesh.table(1),
                        new MeshCables(List.of(new CableEntry("h1", cable)), List.of()))
                .warnings();
    }
}
