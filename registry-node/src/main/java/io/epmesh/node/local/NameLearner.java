package io.epmesh.node.local;

import io.epmesh.epmd.PortInfo;
import io.epmesh.epmd.Registration;
import io.epmesh.names.FullName;
import io.epmesh.node.handshake.DistributionHandshake;
import io.epmesh.node.handshake.HandshakeResult;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// Learns the full names of this host's nodes. EPMD gets only the part before the `@`, so each node
/// is asked in a distribution handshake after it registers, a few at a time. A node that does not
/// answer is asked again, unless it logs every handshake. Owned by the thread of `scheduler`.
public final class NameLearner {
    /// A node registers early in its boot. Up to OTP 25 a release has not loaded `crypto` by then,
    /// and with TLS it logs crashes if anything connects. Tools such as RabbitMQ's launcher also
    /// start nodes that are gone within this time.
    private static final Duration BOOT_TIME = Duration.ofSeconds(1);

    private static final List<Duration> RETRIES =
            List.of(
                    Duration.ofMillis(500),
                    Duration.ofSeconds(2),
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(60));

    /// How long [#hurry] waits for a node's answer.
    private static final long HURRY_MILLIS = 1_000;

    private static final int MAX_IN_FLIGHT = 32;
    private static final int MAX_QUEUED = 65_536;

    private final DistributionHandshake handshake;
    private final ScheduledExecutorService scheduler;
    private final LocalNodes nodes;
    private final Predicate<PortInfo> mayAsk;
    private final Deque<Attempt> waiting = new ArrayDeque<>();
    private int inFlight;

    /// First attempts that have no result yet, by the node's name. Any thread may use it.
    private final Map<String, Attempt> first = new ConcurrentHashMap<>();

    /// @param due completes when the attempt may begin
    /// @param done completes when it has ended, however
    private record Attempt(
            Registration registration,
            InetAddress address,
            int number,
            CompletableFuture<Void> due,
            CompletableFuture<Void> done) {}

    /// @param mayAsk whether this peer may connect to a node; the others keep their assumed names
    public NameLearner(
            DistributionHandshake handshake,
            ScheduledExecutorService scheduler,
            LocalNodes nodes,
            Predicate<PortInfo> mayAsk) {
        this.handshake = handshake;
        this.scheduler = scheduler;
        this.nodes = nodes;
        this.mayAsk = mayAsk;
    }

    /// Asks a node for its full name. Any thread.
    public void learn(Registration registration) {
        if (mayAsk.test(registration.info())) {
            String name = registration.name().value();
            Attempt attempt = attempt(registration, registration.source(), 0, BOOT_TIME);
            first.put(name, attempt);
            var _ = attempt.done().thenRun(() -> first.remove(name, attempt));
        }
    }

    /// Asks a node at once if it still has time to boot. A cable needs the true names of its ends,
    /// and its connection reaches the node anyway. Any thread.
    ///
    /// @return completes when the node has answered, within a second; at once if it was asked
    ///   before
    public CompletionStage<Void> hurry(String name) {
        Attempt attempt = first.get(name);
        if (attempt == null) {
            return CompletableFuture.completedStage(null);
        }
        attempt.due().complete(null);
        return attempt.done().copy().completeOnTimeout(null, HURRY_MILLIS, TimeUnit.MILLISECONDS);
    }

    /// Asks at an address to which the node may be bound. Any thread.
    void learnAt(Registration registration, InetAddress address) {
        if (mayAsk.test(registration.info())) {
            var _ = attempt(registration, address, 0, BOOT_TIME);
        }
    }

    private Attempt attempt(
            Registration registration, InetAddress address, int number, Duration delay) {
        Attempt attempt =
                new Attempt(
                        registration,
                        address,
                        number,
                        new CompletableFuture<>(),
                        new CompletableFuture<>());
        var _ = attempt.due().thenRun(() -> execute(() -> enqueue(attempt)));
        schedule(() -> attempt.due().complete(null), delay.toMillis());
        return attempt;
    }

    private void enqueue(Attempt attempt) {
        if (waiting.size() < MAX_QUEUED) {
            waiting.add(attempt);
        } else {
            attempt.done().complete(null);
        }
        next();
    }

    private void next() {
        while (inFlight < MAX_IN_FLIGHT && !waiting.isEmpty()) {
            Attempt attempt = waiting.remove();
            Registration registration = attempt.registration();
            if (!nodes.holds(registration) || nodes.hasDeclined(registration)) {
                // The port of a node that has ended may belong to another one by now.
                attempt.done().complete(null);
                continue;
            }
            inFlight++;
            handshake
                    .ask(
                            new InetSocketAddress(attempt.address(), registration.info().port()),
                            registration.info().highestVersion())
                    .whenComplete((result, bug) ->
                            execute(() -> answered(attempt, Optional.ofNullable(result))));
        }
    }

    private void answered(Attempt attempt, Optional<HandshakeResult> result) {
        inFlight--;
        Registration registration = attempt.registration();
        String name = registration.name().value();
        if (result.isPresent()
                && result.get() instanceof HandshakeResult.Identified(var full, var creation, _)
                && full.startsWith(name + "@")
                && isNodeName(full)) {
            Optional<Long> known =
                    creation.isPresent() ? Optional.of(creation.getAsLong()) : Optional.empty();
            if (!attempt.address().equals(registration.source())) {
                nodes.boundTo(registration, attempt.address());
            }
            var _ = nodes.verified(registration, full.substring(name.length() + 1), known);
        } else {
            retryOrGiveUp(attempt, result);
        }
        attempt.done().complete(null);
        next();
    }

    private void retryOrGiveUp(Attempt attempt, Optional<HandshakeResult> result) {
        Registration registration = attempt.registration();
        if (result.filter(HandshakeResult::isLogged).isPresent()) {
            nodes.declined(registration);
        } else if (attempt.number() < RETRIES.size() && nodes.isUnasked(registration)) {
            Duration pause = RETRIES.get(attempt.number());
            var _ = attempt(registration, attempt.address(), attempt.number() + 1, pause);
        }
    }

    /// Whether the mesh can carry the name. Otherwise the assumed name is better than none.
    private static boolean isNodeName(String full) {
        return FullName.read(full).isPresent();
    }

    private void execute(Runnable task) {
        schedule(task, 0);
    }

    private void schedule(Runnable task, long millis) {
        try {
            var _ = scheduler.schedule(task, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            // the peer is stopping and needs no answer
        }
    }
}
