package io.epmesh.node.cables;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.network.Effect;
import io.epmesh.gossip.Dot;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.WriterId;
import io.epmesh.names.MeshState;
import io.epmesh.names.NodePattern;
import io.epmesh.names.cuts.CutEntry;
import io.epmesh.names.cuts.EffectiveCuts;
import io.epmesh.names.cuts.Links;
import io.epmesh.names.cuts.NodePair;
import io.epmesh.names.cuts.Rule;
import io.epmesh.names.cuts.RuleId;
import io.epmesh.relay.Policy;
import io.epmesh.relay.Policy.Span;
import io.epmesh.relay.Treatment;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CutPolicyTest {
    private static final Effect.Slow SLOW = new Effect.Slow(Duration.ofMillis(50), Duration.ZERO);
    private static final Effect DELAYED = new Effect.Slow(Duration.ofMillis(50), Duration.ZERO);
    private static final Effect OPEN = Effect.open();

    /// a@h1 is nearer to another relay, which slows only what a@h1 sends into a tunnel.
    private final CutPolicy policy =
            new CutPolicy(
                    table("a@h1", "b@h2", SLOW),
                    sender -> sender.name().equals("a"),
                    () -> new MeshState().table(1));

    @Test
    void cableThroughATunnel_isSlowedOnceEachWay() {
        assertThat(policy.between("a@h1", "b@h2", Span.HALF))
                .isEqualTo(new Treatment(OPEN, DELAYED));
    }

    @Test
    void cableBetweenTwoHostsThatOneRelayHas_isSlowedThere() {
        assertThat(policy.between("a@h1", "b@h2", Span.WHOLE))
                .isEqualTo(new Treatment(DELAYED, DELAYED));
    }

    @Test
    void between_hostsAreCut_includesTheirNodesWithOtherHostParts() {
        MeshState mesh = new MeshState();
        mesh.describe(1, "10.0.0.1", "h1", "10.0.0.1");
        mesh.describe(2, "10.0.0.2", "h2");
        mesh.register(2, MeshState.verified("b@db.example", 9000));
        CutPolicy byHost = resetBetweenH1AndH2(mesh);
        assertThat(byHost.between("a@10.0.0.1", "b@db.example", Policy.Span.WHOLE))
                .isEqualTo(Treatment.RESET);
        assertThat(byHost.between("a@10.0.0.1", "c@h1", Policy.Span.WHOLE))
                .isEqualTo(Treatment.OPEN);
    }

    /// The node's name is withdrawn, but its cable through another host's relay lives on.
    @Test
    void between_peerOfACutHostIsDead_stillIncludesNodesNamedByItsAddress() {
        MeshState mesh = new MeshState();
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(2, "10.0.0.2", "h2", "10.0.0.2");
        mesh.phase(2, Phase.ORPHANED);
        assertThat(resetBetweenH1AndH2(mesh).between("b@10.0.0.2", "a@h1", Policy.Span.WHOLE))
                .isEqualTo(Treatment.RESET);
    }

    private static CutPolicy resetBetweenH1AndH2(MeshState mesh) {
        return new CutPolicy(table("h1", "h2", Effect.reset()), _ -> false, () -> mesh.table(1));
    }

    private static EffectiveCuts table(String one, String other, Effect effect) {
        NodePair pair = NodePair.of(NodePattern.parse(one), NodePattern.parse(other));
        CutEntry entry = new CutEntry(pair, effect, effect, Optional.empty(), "h1", Instant.EPOCH);
        Map<Dot, CutEntry> parts = Map.of(new Dot(new WriterId(1, 1), 1), entry);
        return new EffectiveCuts(
                List.of(new Rule(new RuleId(1), Links.Form.SIDES, parts, Set.of())));
    }
}
