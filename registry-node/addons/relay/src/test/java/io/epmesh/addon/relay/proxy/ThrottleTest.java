package io.epmesh.addon.relay.proxy;

import static io.epmesh.addon.relay.proxy.Nodes.await;
import static io.epmesh.addon.relay.proxy.Nodes.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.epmesh.addon.relay.api.Policy;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.rules.Bandwidth;
import io.epmesh.addon.relay.rules.Effect;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests a direction with a bandwidth limit, on a manual clock.
class ThrottleTest {
    private static final byte[] READ = new byte[64 << 10];

    private final HeldBytes held = new HeldBytes(64 << 20);
    private final EmbeddedChannel sender = new EmbeddedChannel();
    private final EmbeddedChannel receiver = new EmbeddedChannel();
    private final Direction direction = new Direction(sender, Effect.open(), held, () -> {});
    private long read;

    @BeforeEach
    void connect() {
        sender.freezeTime();
        direction.connect(receiver);
        direction.allow();
    }

    @ParameterizedTest
    @CsvSource({
        "10000, 0, 1",
        "500000, 0, 1",
        "50000000, 0, 1",
        "10000, 200, 1",
        "50000000, 200, 1",
        "500000, 0, 40",
        "50000000, 0, 40"
    })
    void busySender_getsTheRate_andIsReadNoFaster(long rate, long latencyMillis, long turnMillis) {
        direction.effect(limit(latencyMillis, rate));

        flood(latencyMillis + 5_000, turnMillis);

        assertThat(direction.passedBytes())
                .isCloseTo(5 * rate, withinPercentage(2))
                .isLessThanOrEqualTo(5 * rate);
        assertThat(read - direction.passedBytes())
                .isLessThanOrEqualTo(rate * (latencyMillis + 50) / 1_000 + READ.length);
    }

    /// A stream counts a cable as silent if it brings nothing for some half-seconds.
    @Test
    void largeRead_underALowLimit_passesWithoutPauses() {
        direction.effect(limit(0, 1_000));

        for (int i = 1; i <= 100; i++) {
            flood(10, 1);
            assertThat(direction.passedBytes()).isEqualTo(10L * i);
        }
    }

    @Test
    void idleLink_savesNoTimeForLater() {
        direction.effect(limit(0, 100_000));
        pass(60_000);

        direction.received(Unpooled.wrappedBuffer(new byte[10_000]));

        for (int i = 0; i < 99; i++) {
            pass(1);
        }
        assertThat(direction.passedBytes()).isLessThan(10_000);
        pass(1);
        assertThat(direction.passedBytes()).isEqualTo(10_000);
    }

    @Test
    void ruleChangesAndEnds_appliesAtOnce_andReleasesAllMemory() {
        direction.effect(limit(0, 1_000));
        flood(1_000, 1);
        direction.effect(limit(0, 10_000));
        flood(1_000, 1);
        assertThat(direction.passedBytes()).isEqualTo(11_000);

        direction.effect(Effect.open());

        assertThat(direction.passedBytes()).isEqualTo(read);
        assertThat(direction.heldBytes()).isZero();
        assertThat(sender.config().isAutoRead()).isTrue();
    }

    /// The receiver's bytes make the stopped sender's kernel reset its connection.
    @ParameterizedTest
    @EnumSource(Policy.Span.class)
    void senderStops_andTheReceiverWrites_allDataArrives(Policy.Span span) throws Exception {
        byte[] data = new byte[30_000];
        new SplittableRandom(1).nextBytes(data);
        RelayLimits longTimeouts = RelayLimits.of(_ -> Duration.ofDays(1));
        try (Relays relays = new Relays(Optional.empty(), longTimeouts, Nodes.ANY_TLS)) {
            Relays.Ends ends = relays.join(span);
            get(
                    relays.here.applyPolicy(
                            (_, _, _) -> new Treatment(limit(0, 10_000), Effect.open())));

            Nodes.send(ends.source(), data);
            ends.source().close();
            long before = bytesToSource(relays);
            Nodes.send(ends.target(), "tick");
            await("the first tick is sent").until(() -> bytesToSource(relays) != before);
            Nodes.send(ends.target(), "tick");

            assertThat(
                            relays.advanceDuring(
                                    () -> ends.target().getInputStream().readNBytes(data.length)))
                    .isEqualTo(data);
            await("no cable").until(() -> get(relays.here.cables()).isEmpty());
        }
    }

    /// A normal close would claim that nothing is missing.
    @Test
    void senderResets_theReceiverGetsTheBacklog_andThenAReset() throws Exception {
        RelayLimits longTimeouts = RelayLimits.of(_ -> Duration.ofDays(1));
        try (Relays relays = new Relays(Optional.empty(), longTimeouts, Nodes.ANY_TLS)) {
            Relays.Ends ends = relays.join(Policy.Span.WHOLE);
            get(relays.here.applyPolicy((_, _, _) -> new Treatment(limit(0, 100), Effect.open())));

            Nodes.send(ends.source(), "last words");
            ends.source().setSoLinger(true, 0);
            ends.source().close();

            assertThat(relays.advanceDuring(() -> Nodes.read(ends.target(), 10)))
                    .isEqualTo("last words");
            Nodes.assertReset(ends.target());
        }
    }

    /// Returns -1 if the cable has ended.
    private static long bytesToSource(Relays relays) throws Exception {
        return get(relays.here.cables()).stream()
                .mapToLong(it -> it.bytesToSource())
                .findFirst()
                .orElse(-1);
    }

    /// Sends whenever the direction reads, while the event loop has a turn every `turnMillis`.
    private void flood(long millis, long turnMillis) {
        for (long time = 0; time < millis; time += turnMillis) {
            while (sender.config().isAutoRead()) {
                direction.received(Unpooled.wrappedBuffer(READ));
                read += READ.length;
            }
            pass(turnMillis);
        }
    }

    private void pass(long millis) {
        sender.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        sender.runPendingTasks();
        receiver.outboundMessages().forEach(it -> ((ByteBuf) it).release());
        receiver.outboundMessages().clear();
    }

    private static Effect limit(long latencyMillis, long bytesPerSecond) {
        return new Effect.Slow(
                Duration.ofMillis(latencyMillis),
                Duration.ZERO,
                Optional.of(new Bandwidth(bytesPerSecond)));
    }
}
