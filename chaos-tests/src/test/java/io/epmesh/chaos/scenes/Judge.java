package io.epmesh.chaos.scenes;

import io.epmesh.chaos.hosts.Timing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Checks the outcomes of a scene's calls with this build against plain Erlang and the last
/// release. Each call is made only once, without retries.
record Judge(Oracles oracles, Map<Attempt, Outcome> ours) {
    /// How much longer than with plain Erlang a call may take in the timing run.
    private static final Duration MARGIN = Duration.ofSeconds(1);

    /// The failed calls that the comparison with plain Erlang does not require to connect. They
    /// count as regressions if the last release connects.
    List<Attempt> excused() {
        return ours.entrySet().stream()
                .filter(it -> !it.getValue().isConnected())
                .map(Map.Entry::getKey)
                .filter(it -> oracles.demand(it).isEmpty() && isPossible(it))
                .toList();
    }

    /// False if the call cannot or must not connect. Skipping such calls avoids most comparison
    /// runs with the last release.
    private boolean isPossible(Attempt attempt) {
        Scene scene = oracles.scene();
        Call call = attempt.call();
        Target target = call.target();
        if (!scene.isRunning(target, call.round())
                || oracles.requiredNetwork(attempt)
                        .filter(it -> !scene.canUse(it, call))
                        .isPresent()) {
            return false;
        }
        if (!call.isLocal()
                && (scene.isOffline(scene.change().host(), call.round())
                        || target.isOnlyOnLoopback())) {
            return false;
        }
        // An ordinary node asks the EPMD port at the address of the name, and dials that address.
        return !attempt.mode().isOrdinary()
                || scene.named(call)
                        .map(it ->
                                target.listensOn(it) && scene.hasPeer(target.host(), call.round()))
                        .orElse(attempt.mode() == CallerMode.ENV);
    }

    /// @param older the outcomes of the [#excused] calls with the last release, if there is one
    List<String> failures(Map<Attempt, Outcome> older) {
        List<String> failures = new ArrayList<>();
        ours.forEach((attempt, outcome) ->
                wrongPlace(attempt, outcome)
                        .or(() -> unmetDemand(attempt, outcome))
                        .or(() -> outcome.isConnected() ? Optional.empty() : loss(attempt, older))
                        .or(() -> delay(attempt, outcome))
                        .ifPresent(why ->
                                failures.add("%s %s, but %s".formatted(attempt, outcome, why))));
        return failures;
    }

    private Optional<String> wrongPlace(Attempt attempt, Outcome outcome) {
        if (!outcome.isConnected()) {
            return Optional.empty();
        }
        if (!outcome.isAnswerOf(attempt.call().target())) {
            return Optional.of("the target runs on h" + attempt.call().target().host());
        }
        if (!attempt.call().isLocal() && attempt.call().target().isOnlyOnLoopback()) {
            return Optional.of("the target listens only on the loopback of another host");
        }
        return oracles.requiredNetwork(attempt)
                .filter(it -> !outcome.network().equals(Optional.of(it)))
                .map(it -> "the target's name resolves into " + it);
    }

    private Optional<String> unmetDemand(Attempt attempt, Outcome outcome) {
        return oracles.demand(attempt)
                .filter(demand -> !demand.isMetBy(outcome.network()))
                .map(Demand::reason);
    }

    /// Explains why a failed call is a bug even if plain Erlang does not connect: it worked before
    /// DNS went silent, or it works with the last release. Empty if neither applies.
    private Optional<String> loss(Attempt attempt, Map<Attempt, Outcome> older) {
        return connected(ours, attempt.before())
                .filter(_ -> oracles.scene().waitsForDns(attempt.call()))
                .map(it -> "it needs no DNS: before the change it " + it)
                .or(() -> connected(older, attempt).map(it -> "the last release " + it));
    }

    private static Optional<Outcome> connected(Map<Attempt, Outcome> outcomes, Attempt attempt) {
        return Optional.ofNullable(outcomes.get(attempt))
                .filter(it -> it.isAnswerOf(attempt.call().target()));
    }

    private Optional<String> delay(Attempt attempt, Outcome outcome) {
        return Optional.ofNullable(oracles.plain().get(attempt.call()))
                .filter(plain ->
                        Timing.DECIDES && outcome.time().minus(plain.time()).compareTo(MARGIN) > 0)
                .map(plain -> "plain Erlang " + plain);
    }
}
