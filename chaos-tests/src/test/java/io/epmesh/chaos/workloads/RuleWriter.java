package io.epmesh.chaos.workloads;

import io.epmesh.chaos.history.Outcome;
import io.epmesh.chaos.hosts.Containers;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.MeshSession;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/// Cuts, slows and fixes the cables between pairs of nodes, one request at a time, each at a random
/// peer. Records each request as an `order` operation. Its fields are the nodes `left` and `right`,
/// `what` (`stall`, `reset`, `one-way`, `slow` or `fix`), the peer's host `at`, `lasts` and
/// `latency` in milliseconds, and `bandwidth` in bytes per second. A slow rule has a latency, a
/// bandwidth limit or both.
final class RuleWriter {
    /// The average time between two rule changes for one pair of nodes. It gives a rule time to
    /// take effect, and often to expire.
    private static final Duration PAUSE = Duration.ofSeconds(12);

    private static final int LATENCY = 300;

    /// So low that it delays a handshake measurably.
    private static final int BANDWIDTH = 100;

    private final Clients clients;
    private final String name;
    private final int part;
    private final int parts;
    private final Random random;

    /// Creates a writer for share number `part` of the node pairs, which are split into `parts`
    /// shares.
    RuleWriter(Clients clients, int part, int parts, long seed) {
        this.clients = clients;
        this.name = "orders" + part;
        this.part = part;
        this.parts = parts;
        this.random = new Random(seed ^ part * 47L);
    }

    void start() {
        clients.start(clients.hosts().getFirst(), name, this::run);
    }

    private void run() {
        int hosts = clients.hosts().size();
        long pause = PAUSE.toNanos() * parts / (hosts * (hosts - 1) / 2);
        while (!clients.hasEnded()) {
            int left = random.nextInt(hosts);
            int right = random.nextInt(hosts);
            if (left < right && (left + right) % parts == part) {
                clients.writing().readLock().lock();
                try {
                    order(clients.hosts().get(left), clients.hosts().get(right));
                } finally {
                    clients.writing().readLock().unlock();
                }
                LockSupport.parkNanos((long) (pause * (0.5 + random.nextDouble())));
            }
        }
    }

    private void order(Host left, Host right) {
        String a = clients.node(left);
        String b = clients.node(right);
        Host at = clients.hosts().get(random.nextInt(clients.hosts().size()));
        String what =
                switch (random.nextInt(9)) {
                    case 0, 1 -> "stall";
                    case 2 -> "reset";
                    case 3 -> "one-way";
                    case 4, 5 -> "slow";
                    default -> "fix";
                };
        int lasts = what.equals("fix") ? 0 : random.nextInt(3_000, 40_000);
        int kind = what.equals("slow") ? random.nextInt(1, 4) : 0;
        int latency = kind == 1 || kind == 3 ? LATENCY : 0;
        int bandwidth = kind >= 2 ? BANDWIDTH : 0;
        long start = clients.history().now();
        Answer answer =
                at.callIfRunning(() -> give(what, a, b, latency, bandwidth, lasts))
                        .orElse(new Answer(Outcome.FAIL, "the host is off"));
        clients.history()
                .add(
                        name,
                        "order",
                        answer.outcome(),
                        start,
                        Map.of(
                                "what",
                                what,
                                "left",
                                a,
                                "right",
                                b,
                                "at",
                                at.name(),
                                "lasts",
                                "" + lasts,
                                "latency",
                                "" + latency,
                                "bandwidth",
                                "" + bandwidth,
                                "error",
                                answer.error()));
    }

    /// The result of a rule change.
    private record Answer(Outcome outcome, String error) {}

    private static Answer give(
            String what, String a, String b, int latency, int bandwidth, int lasts) {
        Outcome before = Outcome.FAIL;
        try (MeshSession session = MeshSession.open(Containers.REQUEST_TIMEOUT).authorized()) {
            before = Outcome.INFO; // from here on the request may take effect
            switch (what) {
                case "fix" -> session.fix(a, b);
                case "slow" -> session.slow(a, b, latency, bandwidth, lasts);
                default -> session.cut(a, b, what, lasts);
            }
            return new Answer(Outcome.OK, "");
        } catch (MeshSession.RefusedException refused) {
            return new Answer(Outcome.FAIL, String.valueOf(refused.getMessage()));
        } catch (IOException broken) {
            return new Answer(before, broken.toString());
        }
    }
}
