package io.epmesh.chaos.scenes;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// What plain Erlang and the last release did in a scene, and so what we must do.
final class Oracles {
    private final Scene scene;
    private final Map<Call, Network> plain;
    private final Map<Attempt, Network> older = new HashMap<>();

    private record Attempt(Way way, Call call) {}

    /// @param plain the calls that connected with plain Erlang
    Oracles(Scene scene, Map<Call, Network> plain) {
        this.scene = scene;
        this.plain = plain;
    }

    /// Notes a call that connected with the last release.
    void addOlder(Way way, Call call, Network network) {
        older.put(new Attempt(way, call), network);
    }

    /// Empty if the call may fail.
    Optional<Demand> demand(Way way, Call call) {
        return ofPlainErlang(way, call).or(() -> ofLastRelease(way, call));
    }

    private Optional<Demand> ofPlainErlang(Way way, Call call) {
        Network network = plain.get(call);
        if (network == null) {
            return Optional.empty();
        }
        String reason = "plain Erlang connects over " + network;
        Optional<Exemption> exemption =
                Stream.of(Exemption.values())
                        .filter(it -> it.applies(scene, way, call))
                        .findFirst();
        if (exemption.isEmpty()) {
            return Optional.of(new Demand(Set.of(network), reason));
        }
        return exemption
                .get()
                .dialled(scene, call)
                .filter(call.target()::listensOn)
                .map(dialled -> call.isLocal() ? Network.LOOPBACK : dialled)
                .map(taken ->
                        new Demand(
                                Set.of(taken),
                                "%s, and %s says %s".formatted(reason, exemption.get(), taken)));
    }

    /// It says nothing about the network, because a release may have taken the wrong one.
    private Optional<Demand> ofLastRelease(Way way, Call call) {
        return Optional.ofNullable(older.get(new Attempt(way, call)))
                .map(network ->
                        new Demand(
                                Set.of(Network.values()),
                                "the last release connects over " + network));
    }
}
