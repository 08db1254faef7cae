package io.epmesh.addon.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.core.session.StoppingNodes;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests how long a peer delays its shutdown. Times are milliseconds after the peer's signal, and
/// 99999 stands for never.
class ShutdownDrainTest {
    private static final CableEntry STREAM =
            new CableEntry(
                    "h1",
                    new CableView(
                            "b@h2",
                            "a@h1",
                            CableView.State.JOINED,
                            Treatment.OPEN,
                            Duration.ZERO,
                            0,
                            0,
                            true,
                            NotResumableReason.UNKNOWN));

    private long now;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "no stream,                    0, 99999,     0,    0, false",
        "the node runs on,             0, 99999, 99999,  270, false",
        "the node is frozen,       99999, 99999, 99999, 1010, false",
        "its signal comes later,       0,   200,  3000, 3010, false",
        "it is slow to answer,       900,     0,  3000, 3010, false",
        "it stops too slowly,          0,     0, 99999, 6010, true"
    })
    void await_staysOnlyForANodeThatStops(
            String scene, long answersAt, long stopsAt, long endsAt, long stay, boolean isEnded)
            throws InterruptedException {
        StoppingNodes nodes = new StoppingNodes();
        EmbeddedChannel session = new EmbeddedChannel();
        StoppingNodes.Node node = nodes.add("a@h1", session);
        List<String> ended = new ArrayList<>();
        Runnable answer =
                () -> {
                    if (now >= answersAt && session.releaseOutbound()) {
                        node.answered(now >= stopsAt);
                    }
                };

        new ShutdownDrain(
                        nodes,
                        () ->
                                CompletableFuture.completedStage(
                                        now < endsAt ? List.of(STREAM) : List.of()),
                        left -> CompletableFuture.completedStage(left).thenAccept(ended::addAll),
                        Deadlines.DEFAULT,
                        clock(answer))
                .await();

        assertThat(now).as(scene).isEqualTo(stay);
        assertThat(ended).isEqualTo(isEnded ? List.of("a@h1") : List.of());
        session.finishAndReleaseAll();
    }

    private Ticker clock(Runnable afterPause) {
        return new Ticker() {
            @Override
            public long initialNanoTime() {
                return 0;
            }

            @Override
            public long nanoTime() {
                return TimeUnit.MILLISECONDS.toNanos(now);
            }

            @Override
            public void sleep(long delay, TimeUnit unit) {
                now += unit.toMillis(delay);
                afterPause.run();
            }
        };
    }
}
