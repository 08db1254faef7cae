package io.epmesh.addon.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.api.CableSamples;
import io.epmesh.addon.relay.api.Policy;
import io.epmesh.addon.relay.api.Policy.Span;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.Links;
import io.epmesh.addon.relay.rules.NodePair;
import io.epmesh.addon.relay.rules.Rule;
import io.epmesh.addon.relay.rules.RuleEntry;
import io.epmesh.addon.relay.rules.RuleId;
import io.epmesh.addon.relay.rules.RuleTable;
import io.epmesh.gossip.Dot;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.WriterId;
import io.epmesh.names.MeshState;
import io.epmesh.names.NodePattern;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RulePolicyTest {
    private static final Effect.Slow SLOW = new Effect.Slow(Duration.ofMillis(50), Duration.ZERO);
    private static final Effect DELAYED = new Effect.Slow(Duration.ofMillis(50), Duration.ZERO);
    private static final Effect OPEN = Effect.open();

    /// The host of a@h1 has its own relay. That relay delays the data from a@h1, but only on cables
    /// through a trunk.
    private final RulePolicy policy =
            new RulePolicy(
                    table("a@h1", "b@h2", SLOW),
                    sender -> sender.name().equals("a"),
                    () -> new MeshState().table(1),
                    CompletableFuture::new);

    @Test
    void cableThroughATrunk_isSlowedOnceEachWay() {
        assertThat(policy.between("a@h1", "b@h2", Span.HALF))
                .isEqualTo(new Treatment(OPEN, DELAYED));
    }

    /// A remote shell does not register, and a restarted peer may not know the caller yet.
    @Test
    void cableThroughATrunk_callerIsNotListed_isSlowedOnceEachWay() {
        MeshState mesh = new MeshState();
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(2, "10.0.0.2", "h2");
        mesh.register(2, MeshState.verified("b@h2", 9000));
        RuleTable slow = table("a@h1", "b@h2", SLOW);
        RulePolicy atCaller =
                new RulePolicy(
                        slow,
                        sender -> sender.name().equals("b"),
                        () -> mesh.table(1),
                        CompletableFuture::new);
        RulePolicy atTarget =
                new RulePolicy(slow, _ -> false, () -> mesh.table(2), CompletableFuture::new);

        assertThat(atCaller.between("a@h1", "b@h2", Span.HALF))
                .isEqualTo(new Treatment(DELAYED, OPEN));
        assertThat(atTarget.between("a@h1", "b@h2", Span.HALF))
                .isEqualTo(new Treatment(OPEN, DELAYED));
    }

    @Test
    void cableThroughOneRelay_isSlowedThereInBothDirections() {
        assertThat(policy.between("a@h1", "b@h2", Span.WHOLE))
                .isEqualTo(new Treatment(DELAYED, DELAYED));
    }

    @Test
    void between_hostsAreCut_includesTheirNodesWithOtherHostParts() {
        MeshState mesh = new MeshState();
        mesh.describe(1, "10.0.0.1", "h1", "10.0.0.1");
        mesh.describe(2, "10.0.0.2", "h2");
        mesh.register(2, MeshState.verified("b@db.example", 9000));
        RulePolicy byHost = resetBetweenH1AndH2(mesh);
        assertThat(byHost.between("a@10.0.0.1", "b@db.example", Policy.Span.WHOLE))
                .isEqualTo(Treatment.RESET);
        assertThat(byHost.between("a@10.0.0.1", "c@h1", Policy.Span.WHOLE))
                .isEqualTo(Treatment.OPEN);
    }

    /// When its peer dies, the node is no longer listed, but its cable through another host's relay
    /// stays open and must still obey the cut.
    @Test
    void between_peerOfACutHostIsDead_stillIncludesNodesNamedByItsAddress() {
        MeshState mesh = new MeshState();
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(2, "10.0.0.2", "h2", "10.0.0.2");
        mesh.phase(2, Phase.ORPHANED);
        assertThat(resetBetweenH1AndH2(mesh).between("b@10.0.0.2", "a@h1", Policy.Span.WHOLE))
                .isEqualTo(Treatment.RESET);
    }

    private static RulePolicy resetBetweenH1AndH2(MeshState mesh) {
        return new RulePolicy(
                table("h1", "h2", Effect.reset()),
                _ -> false,
                () -> mesh.table(1),
                CompletableFuture::new);
    }

    private static RuleTable table(String one, String other, Effect effect) {
        NodePair pair = NodePair.of(NodePattern.parse(one), NodePattern.parse(other));
        RuleEntry entry =
                new RuleEntry(
                        pair,
                        effect,
                        effect,
                        Optional.empty(),
                        "h1",
                        Instant.EPOCH,
                        CableSamples.RULE);
        Map<Dot, RuleEntry> parts = Map.of(new Dot(new WriterId(1, 1), 1), entry);
        return new RuleTable(List.of(new Rule(new RuleId(1), Links.Form.SIDES, parts, Set.of())));
    }
}
