package io.epmesh.addon.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.api.CableList;
import io.epmesh.addon.relay.api.CableSamples;
import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.addon.relay.api.Rules;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.RuleRequest;
import io.epmesh.addon.relay.rules.RuleResult.RuleWarning;
import io.epmesh.addon.relay.rules.Sides;
import io.epmesh.base.network.RoundTrip;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.gossip.Digest;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.status.Difference;
import io.epmesh.gossip.status.PeerReport;
import io.epmesh.names.MeshState;
import io.epmesh.names.PeerDescription;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/// The peer on h1 has written a reset rule, and polls the relay on h2 for confirmation. The fake
/// clock advances only during waits.
class ConfirmedRulesTest {
    private static final PeerDescription RELAY =
            new PeerDescription(4369, "1", "10.0.0.2:4370", List.of("h2"), List.of("10.0.0.2"))
                    .toBuilder().relayPort(4372).build();
    private static final String H2 = "h2 (%s)".formatted(MeshState.id(2));
    private static final RuleWarning SILENT = new RuleWarning(RuleWarning.Kind.SILENT, H2, "");

    private final MeshState mesh = new MeshState();
    private final FakeRelayMesh written = new FakeRelayMesh();
    private RoundTrip link = RoundTrip.FAST;
    private long millis;
    private long arrivalMillis;
    private long statusQueryMillis;

    ConfirmedRulesTest() {
        mesh.describe(2, RELAY);
        written.ruleResult = CompletableFuture.completedFuture(CableSamples.done(List.of()));
        treat(Treatment.RESET);
    }

    @Test
    void cut_writeArrivesLate_waitsForIt() {
        arrivalMillis = 500;

        assertThat(warnings()).isEmpty();
        assertThat(millis).isGreaterThanOrEqualTo(500);
    }

    @Test
    void cut_writeNeverArrives_givesUpInTime() {
        arrivalMillis = Long.MAX_VALUE;

        assertThat(warnings()).containsExactly(SILENT);
        assertThat(millis).isLessThanOrEqualTo(1_400);
    }

    @Test
    void cut_onASlowLink_pollsAgain() {
        link = new RoundTrip(Duration.ofSeconds(1).toNanos());
        statusQueryMillis = 2_000;
        arrivalMillis = 500;

        assertThat(warnings()).isEmpty();
    }

    @Test
    void cut_relayDoesNotListItsCables_warns() {
        written.cables = new CableList(List.of(), List.of(), List.of(H2));

        assertThat(warnings()).containsExactly(SILENT);
    }

    @Test
    void cut_slowStatusQuery_stillChecksTheRelaysCables() {
        statusQueryMillis = 2_000;
        assertThat(warnings()).isEmpty();

        treat(Treatment.OPEN);

        assertThat(warnings()).containsExactly(SILENT);
    }

    @Test
    void cut_cableStaysOpen_warnsOfASilentRelay() {
        treat(Treatment.OPEN);
        assertThat(warnings()).containsExactly(SILENT);
    }

    private void treat(Treatment treatment) {
        CableView cable =
                new CableView(
                        "a@h1",
                        "b@h2",
                        CableView.State.JOINED,
                        treatment,
                        Duration.ZERO,
                        0,
                        0,
                        false,
                        NotResumableReason.UNKNOWN);
        written.cables = new CableList(List.of(), List.of(new CableEntry("h2", cable)), List.of());
    }

    private List<RuleWarning> warnings() {
        Rules confirmed =
                new ConfirmedRules(
                        written,
                        written::cables,
                        () -> (_, _, _) -> Treatment.RESET,
                        () -> mesh.table(1),
                        this::statusQuery,
                        () -> link,
                        () -> millis * 1_000_000,
                        this::sleep,
                        Deadlines.DEFAULT);
        Sides sides = Sides.parse(List.of("h1"), List.of("h2"));
        return confirmed
                .cut(new RuleRequest(sides, Effect.reset(), false, Optional.empty()))
                .toCompletableFuture()
                .resultNow()
                .warnings();
    }

    private CompletionStage<Long> sleep(long time) {
        millis += time;
        return CompletableFuture.completedFuture(millis);
    }

    private CompletionStage<Map<PeerId, Optional<PeerReport>>> statusQuery() {
        Difference writes = new Difference(Optional.empty(), millis < arrivalMillis ? 1 : 0, 0);
        PeerReport report = new PeerReport(new Digest(0, 0), Optional.empty(), List.of(writes));
        return sleep(statusQueryMillis)
                .thenApply(_ -> Map.of(MeshState.id(2), Optional.of(report)));
    }
}
