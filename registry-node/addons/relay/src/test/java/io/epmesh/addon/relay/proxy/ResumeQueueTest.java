package io.epmesh.addon.relay.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.network.RoundTrip;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the order of resumptions that find the relay at port 1 busy.
class ResumeQueueTest {
    private final ResumeQueue queue = new ResumeQueue();
    private final Queue<CompletableFuture<Boolean>> connecting = new ArrayDeque<>();
    private final Queue<CompletableFuture<RoundTrip>> tcpHandshakes = new ArrayDeque<>();
    private final List<String> events = new ArrayList<>();

    @BeforeEach
    void fill() {
        for (int i = 0; i < ResumeQueue.MAX_CONNECTING; i++) {
            add(1, "early", i);
        }
        events.clear();
    }

    @Test
    void add_sameRequestAgain_keepsQueuePosition() {
        add(1, "a", 1);
        add(1, "b", 1);
        add(1, "a", 2);

        connecting.remove().complete(true);
        assertThat(events).containsExactly("refused a1", "called a2");
        connecting.remove().complete(true);
        assertThat(events).containsExactly("refused a1", "called a2", "called b1");
    }

    @Test
    void add_forAnotherRelay_doesNotWait() {
        add(1, "a", 1);
        add(2, "a", 2);

        assertThat(events).containsExactly("called a2");
    }

    @Test
    void call_fails_refusesAllThatWait() {
        add(1, "a", 1);
        add(1, "b", 1);

        connecting.remove().complete(false);
        add(1, "b", 2);

        assertThat(events).containsExactly("refused a1", "refused b1", "called b2");
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "100, 0", "400, 18", "1000, 54", "4000, 124"})
    void tcpHandshake_showsASlowLink_letsMoreAttemptsWaitForIt(long millis, int more) {
        addMany();

        connected(millis);

        assertThat(events).hasSize(more);
    }

    /// The first packet of the later handshake may have been lost.
    @Test
    void tcpHandshake_slowerThanAnEarlierOne_isIgnored() {
        addMany();

        connected(1);
        connected(1_000);

        assertThat(events).isEmpty();
    }

    private void addMany() {
        for (int i = 0; i < 200; i++) {
            add(1, "n" + i, 1);
        }
    }

    private void connected(long millis) {
        tcpHandshakes.remove().complete(new RoundTrip(millis * 1_000_000));
    }

    private void add(int port, String source, int number) {
        CompletableFuture<Boolean> sent = new CompletableFuture<>();
        queue.add(
                new InetSocketAddress(Nodes.LOOPBACK, port),
                new TrunkRequest.Join(source, "target", ConnectMode.RESUME_STREAM),
                new ResumeQueue.Attempt(
                        () -> {
                            events.add("called " + source + number);
                            connecting.add(sent);
                            CompletableFuture<RoundTrip> connected = new CompletableFuture<>();
                            tcpHandshakes.add(connected);
                            return new TrunkClient.Progress(connected, sent);
                        },
                        () -> events.add("refused " + source + number)));
    }
}
