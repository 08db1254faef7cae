package io.epmesh.chaos.scenes;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Derives which calls must connect with epmesh from what plain Erlang did in the same scene.
///
/// @param plain the outcomes with plain Erlang
record Oracles(Scene scene, Map<Call, Outcome> plain) {
    /// The requirement for an attempt. Empty if plain Erlang does not connect, or if an [Exemption]
    /// allows the call to fail.
    Optional<Demand> demand(Attempt attempt) {
        return Optional.ofNullable(plain.get(attempt.call()))
                .flatMap(Outcome::network)
                .flatMap(network -> demand(attempt.mode(), attempt.call(), network));
    }

    /// The only network in which an attempt may connect, even if plain Erlang does not connect at
    /// all. That is the network of the target's name, unless the user has chosen one.
    Optional<Network> requiredNetwork(Attempt attempt) {
        Call call = attempt.call();
        Target target = call.target();
        boolean isChosenByName =
                !call.isLocal()
                        && !target.isMapped()
                        && target.binding() instanceof Target.Everywhere
                        && !scene.hasChosenNetwork(target.host(), call.round());
        return scene.named(call).filter(it -> isChosenByName && !it.isLoopback());
    }

    private Optional<Demand> demand(CallerMode mode, Call call, Network network) {
        String reason = "plain Erlang connects over " + network;
        Optional<Exemption> exemption =
                Stream.of(Exemption.values())
                        .filter(it -> it.applies(scene, mode, call))
                        .findFirst();
        if (exemption.isEmpty()) {
            return Optional.of(new Demand(equivalent(network, call.isLocal()), reason));
        }
        return exemption
                .get()
                .dialled(scene, call)
                .filter(call.target()::listensOn)
                .filter(it -> scene.canUse(it, call))
                .map(dialled ->
                        new Demand(
                                equivalent(dialled, call.isLocal()),
                                "%s, and %s says %s".formatted(reason, exemption.get(), dialled)));
    }

    /// The networks that are acceptable in place of `network`. A local connection never leaves its
    /// host, so any of the host's addresses will do. But loopback is required where it is expected,
    /// because only loopback connections survive the loss of the other addresses.
    static Set<Network> equivalent(Network network, boolean isLocal) {
        if (network.isLoopback()) {
            return Set.of(Network.LOOPBACK, Network.SECOND_LOOPBACK);
        }
        return isLocal ? Set.of(Network.values()) : Set.of(network);
    }
}
