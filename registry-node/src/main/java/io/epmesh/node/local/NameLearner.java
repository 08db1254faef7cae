package io.epmesh.node.local;

import io.epmesh.base.threads.Deadlines;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.names.FullName;
import io.epmesh.node.handshake.DistributionHandshake;
import io.epmesh.node.handshake.HandshakeResult;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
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
    /// The latest time for the [FirstQuestion].
    private static final Duration BOOT_TIME = Duration.ofSeconds(1);

    private static final List<Duration> RETRIES =
            List.of(
                    Duration.ofMillis(500),
                    Duration.ofSeconds(2),
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(60));

    /// The extra time for a node that has got the question. On a busy host the answer can be late,
    /// or this peer reads it late. A paused node holds up no other, since it gets no question.
    private static final Duration GRACE = Duration.ofSeconds(10);

    /// How long [#hurry] waits for a node's answer.
    private static final Duration HURRY_TIMEOUT = Duration.ofSeconds(1);

    private static final int MAX_IN_FLIGHT = 32;
    private static final int MAX_QUEUED = 65_536;

    private final DistributionHandshake handshake;
    private final ScheduledExecutorService scheduler;
    private final LocalNodes nodes;
    private final Predicate<PortInfo> mayAsk;
    private final Deadlines deadlines;
    private final Deque<Attempt> waiting = new ArrayDeque<>();
    private final Map<Target, Attempt> inFlight = new HashMap<>();

    /// The nodes whose first attempts have no result yet, by name. Any thread may use it.
    private final Map<String, NewNode> pending = new ConcurrentHashMap<>();

    /// The steps from a registration to the first result.
    private static final class NewNode {
        final long id;

        /// A lookup has missed the node.
        final CompletableFuture<Void> missed = new CompletableFuture<>();

        /// The first attempts may begin.
        final CompletableFuture<Void> due = new CompletableFuture<>();

        /// The attempts at the addresses to which the node may be bound have ended.
        final CompletableFuture<Void> askedWhereBound = new CompletableFuture<>();

        /// The node has answered, or all first attempts have ended.
        final CompletableFuture<Void> done = new CompletableFuture<>();

        NewNode(long id) {
            this.id = id;
        }
    }

    /// A node at one of its addresses.
    ///
    /// @param since stays when an adopted node registers again, but differs for a new node
    private record Target(InetSocketAddress address, Instant since) {}

    /// @param done completes when it has ended, however
    private record Attempt(
            Registration registration,
            InetAddress address,
            int number,
            CompletableFuture<Void> done) {
        Target target() {
            int port = registration.info().port();
            return new Target(new InetSocketAddress(address, port), registration.since());
        }
    }

    /// @param mayAsk whether this peer may connect to a node; the others keep their assumed names
    public NameLearner(
            DistributionHandshake handshake,
            ScheduledExecutorService scheduler,
            LocalNodes nodes,
            Predicate<PortInfo> mayAsk,
            Deadlines deadlines) {
        this.handshake = handshake;
        this.scheduler = scheduler;
        this.nodes = nodes;
        this.mayAsk = mayAsk;
        this.deadlines = deadlines;
    }

    /// Asks a node for its full name. A call of [#inspected] must follow. Any thread.
    public void learn(Registration registration) {
        if (mayAsk.test(registration.info())) {
            String name = registration.name().value();
            NewNode node = new NewNode(registration.id());
            pending.put(name, node);
            schedule(() -> node.due.complete(null), BOOT_TIME.toMillis());
            var _ = node.done.thenRun(() -> pending.remove(name, node));
            var _ =
                    firstAttempt(registration, registration.source(), node.due)
                            .runAfterBoth(node.askedWhereBound, () -> node.done.complete(null));
        }
    }

    /// Asks a node at once if it still has time to boot. A cable needs the true names of its ends,
    /// and its connection reaches the node anyway. Any thread.
    ///
    /// @return completes when the node has answered, within a second; at once if it was asked
    ///   before
    public CompletionStage<Void> hurry(String name) {
        NewNode node = pending.get(name);
        if (node == null) {
            return CompletableFuture.completedStage(null);
        }
        node.due.complete(null);
        long millis = deadlines.of(HURRY_TIMEOUT).toMillis();
        return node.done.copy().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS);
    }

    /// Whether a node with this short name is still to be asked for the first time. Any thread.
    public boolean isPending(String name) {
        return pending.containsKey(name);
    }

    /// Asks a node as soon as its [FirstQuestion] allows, because a lookup may have missed it. Any
    /// thread.
    ///
    /// @return completes when the node is no longer pending; the caller must limit its wait
    public CompletableFuture<Void> missed(String name) {
        NewNode node = pending.get(name);
        if (node == null) {
            return CompletableFuture.completedFuture(null);
        }
        node.missed.complete(null);
        return node.done.copy();
    }

    /// Takes the result of a [NodeInspection].
    ///
    /// @param bound addresses to which the node may be bound; it is asked there too
    void inspected(Registration registration, List<InetAddress> bound, FirstQuestion when) {
        NewNode node = newNode(registration).orElse(null);
        if (node == null) {
            if (mayAsk.test(registration.info())) {
                bound.forEach(address -> attemptLater(registration, address, 0, BOOT_TIME));
            }
            return;
        }
        CompletableFuture<?>[] attempts =
                bound.stream()
                        .map(address -> firstAttempt(registration, address, node.due))
                        .toArray(CompletableFuture<?>[]::new);
        var _ = CompletableFuture.allOf(attempts).thenAccept(node.askedWhereBound::complete);
        switch (when) {
            case AT_ONCE -> node.due.complete(null);
            case ON_DEMAND -> {
                var _ = node.missed.thenAccept(node.due::complete);
            }
            case AFTER_BOOT -> {}
        }
    }

    private Optional<NewNode> newNode(Registration registration) {
        return Optional.ofNullable(pending.get(registration.name().value()))
                .filter(it -> it.id == registration.id());
    }

    /// @param due completes when the attempt may begin
    /// @return completes when it has ended
    private CompletableFuture<Void> firstAttempt(
            Registration registration, InetAddress address, CompletionStage<Void> due) {
        Attempt attempt = new Attempt(registration, address, 0, new CompletableFuture<>());
        var _ = due.thenRun(() -> execute(() -> enqueue(attempt)));
        return attempt.done();
    }

    private void attemptLater(
            Registration registration, InetAddress address, int number, Duration delay) {
        Attempt attempt = new Attempt(registration, address, number, new CompletableFuture<>());
        schedule(() -> enqueue(attempt), delay.toMillis());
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
        while (inFlight.size() < MAX_IN_FLIGHT && !waiting.isEmpty()) {
            Attempt attempt = waiting.remove();
            Registration registration = attempt.registration();
            // In this order, since the node may register again between the two checks.
            if (nodes.hasDeclined(registration) || !nodes.holds(registration)) {
                // The port of a node that has ended may belong to another one by now.
                attempt.done().complete(null);
                continue;
            }
            Attempt earlier = inFlight.putIfAbsent(attempt.target(), attempt);
            if (earlier != null) {
                // An adopted node has registered again. If it declines, it must not be asked twice.
                var _ = earlier.done().thenRun(() -> execute(() -> enqueue(attempt)));
                continue;
            }
            handshake
                    .ask(attempt.target().address(), registration.info().highestVersion(), GRACE)
                    .whenComplete((result, bug) ->
                            execute(() -> answered(attempt, Optional.ofNullable(result))));
        }
    }

    private void answered(Attempt attempt, Optional<HandshakeResult> result) {
        inFlight.remove(attempt.target());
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
            newNode(registration).ifPresent(node -> node.done.complete(null));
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
            attemptLater(registration, attempt.address(), attempt.number() + 1, pause);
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
