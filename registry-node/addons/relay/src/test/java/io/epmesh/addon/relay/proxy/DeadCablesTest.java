package io.epmesh.addon.relay.proxy;

import static io.epmesh.addon.relay.proxy.Nodes.await;
import static io.epmesh.addon.relay.proxy.Nodes.get;
import static io.epmesh.addon.relay.proxy.Nodes.read;
import static io.epmesh.addon.relay.proxy.Nodes.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.api.Policy;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.rules.Effect;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// A cable must not stay open forever when one end closes and the other never does, as after an
/// outage.
@ParameterizedClass
@EnumSource(Policy.Span.class)
class DeadCablesTest {
    private final Relays relays;
    private final Relays.Ends ends;

    DeadCablesTest(Policy.Span span) throws Exception {
        relays = new Relays(Optional.empty(), RelayLimits.DEFAULTS, Nodes.ANY_TLS);
        ends = relays.join(span);
    }

    @AfterEach
    void close() throws IOException {
        relays.close();
    }

    @Test
    void sweep_halfClosedAndIdleCable_isClosed() throws Exception {
        ends.source().close();
        assertThat(ends.target().getInputStream().read()).isEqualTo(-1);

        sweep(DeadCables.MAX_IDLE_SWEEPS + 2);

        assertThat(get(relays.here.cables())).isEmpty();
        await("no cable").until(() -> get(relays.there.cables()).isEmpty());
    }

    @Test
    void sweep_idleOpenOrActiveHalfClosedCable_isKept() throws Exception {
        sweep(2 * DeadCables.MAX_IDLE_SWEEPS);
        ends.source().shutdownOutput();

        for (int i = 0; i < 3; i++) {
            sweep(DeadCables.MAX_IDLE_SWEEPS);
            send(ends.target(), "x");
            assertThat(read(ends.source(), 1)).isEqualTo("x");
        }
    }

    @Test
    void sweep_oneEndClosedDuringCut_cableIsKept() throws Exception {
        get(relays.here.applyPolicy((_, _, _) -> new Treatment(Effect.stall(), Effect.stall())));
        ends.source().close();

        sweep(2 * DeadCables.MAX_IDLE_SWEEPS);

        assertThat(get(relays.here.cables())).hasSize(1);
    }

    private void sweep(int times) {
        for (int i = 0; i < times; i++) {
            relays.advance(DeadCables.SWEEP);
        }
    }
}
