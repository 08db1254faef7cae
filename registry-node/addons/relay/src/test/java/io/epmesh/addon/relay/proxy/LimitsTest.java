package io.epmesh.addon.relay.proxy;

import static io.epmesh.addon.relay.proxy.Nodes.assertReset;
import static io.epmesh.addon.relay.proxy.Nodes.assertSilent;
import static io.epmesh.addon.relay.proxy.Nodes.get;
import static io.epmesh.addon.relay.proxy.Nodes.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.api.Gatekeeper;
import io.epmesh.addon.relay.api.Policy;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.base.network.RoundTrip;
import io.epmesh.base.threads.Deadlines;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// Tests that resets caused by limits are reported, and that a closed sender's remaining data stays
/// in the kernel instead of exhausting the relay's memory.
class LimitsTest {
    private static final int SENT_BYTES = 40 << 10;
    private static final Treatment SLOW =
            new Treatment(new Effect.Slow(Duration.ofMinutes(1), Duration.ZERO), Effect.open());

    private final RecordingGatekeeper keeper = new RecordingGatekeeper(new CompletableFuture<>());

    private Relays relays(long heldBytes) throws Exception {
        Duration minute = Duration.ofMinutes(1);
        return new Relays(
                Optional.empty(),
                new RelayLimits(
                        1,
                        heldBytes,
                        1,
                        minute,
                        minute,
                        minute,
                        Deadlines.DEFAULT,
                        _ -> RoundTrip.FAST),
                keeper);
    }

    @Test
    void sender_thatClosesWithMoreThanTheBudget_losesNothing() throws Exception {
        try (Relays relays = relays(1 << 11)) {
            Relays.Ends ends = relays.join(Policy.Span.WHOLE);
            get(relays.here.applyPolicy((_, _, _) -> SLOW));
            // Single bytes fill the budget without making the reads larger.
            for (int i = 0; i < 16; i++) {
                send(ends.source(), new byte[1]);
                get(relays.here.cables());
            }
            send(ends.source(), new byte[SENT_BYTES]);
            ends.source().close();
            assertSilent(ends.target());
            get(relays.here.applyPolicy((_, _, _) -> Treatment.OPEN));
            assertThat(ends.target().getInputStream().readAllBytes()).hasSize(16 + SENT_BYTES);
            assertThat(keeper.limits()).isEmpty();
        }
    }

    @Test
    void cable_thatOverdrawsTheBudget_isReported() throws Exception {
        try (Relays relays = relays(100)) {
            Relays.Ends ends = relays.join(Policy.Span.WHOLE);
            get(relays.here.applyPolicy((_, _, _) -> SLOW));
            send(ends.source(), new byte[500]);
            assertReset(ends.target());
            assertThat(keeper.limits()).containsExactly(Gatekeeper.Limit.MEMORY);
        }
    }

    @Test
    void connection_beyondTheLimitOfCables_isReported() throws Exception {
        try (Relays relays = relays(1 << 20)) {
            relays.join(Policy.Span.WHOLE);
            assertReset(() -> relays.connect(Policy.Span.WHOLE));
            assertThat(keeper.limits()).containsExactly(Gatekeeper.Limit.CABLES);
        }
    }
}
