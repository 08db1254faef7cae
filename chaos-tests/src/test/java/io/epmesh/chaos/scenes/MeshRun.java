package io.epmesh.chaos.scenes;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.scenes.Target.MappedByAddress;
import io.epmesh.chaos.scenes.Target.MappedByName;
import io.epmesh.chaos.scenes.Target.Registered;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// Plays a scene with the peers of a release, and a caller of each [CallerMode] on each host.
final class MeshRun {
    private final Scene scene;
    private final Release release;
    private final Stage stage;
    private final List<Peer> peers = new ArrayList<>();
    private final Map<CallerKey, Caller> callers = new HashMap<>();
    private final List<Attempt> attempts;
    private final Map<Attempt, Outcome> outcomes = new LinkedHashMap<>();

    private record CallerKey(CallerMode mode, int host) {
        static CallerKey of(Attempt attempt) {
            return new CallerKey(attempt.mode(), attempt.call().from());
        }
    }

    private MeshRun(Scene scene, Release release, Stage stage, List<Attempt> attempts) {
        this.scene = scene;
        this.release = release;
        this.stage = stage;
        this.attempts = attempts;
    }

    /// Makes each attempt once, when the mesh is ready for its round.
    static Map<Attempt, Outcome> outcomes(Scene scene, Release release, List<Attempt> attempts)
            throws Exception {
        try (Stage stage = Stage.build(scene)) {
            try {
                return new MeshRun(scene, release, stage, attempts).play();
            } finally {
                stage.keepLogs("scenes-" + release.name());
            }
        }
    }

    private Map<Attempt, Outcome> play() throws Exception {
        start();
        awaitMesh(Round.BEFORE);
        call(Round.BEFORE);
        change();
        // These two changes cause no update in the mesh that a call would have to wait for.
        if (!(scene.change() instanceof Change.LoseAddresses
                || scene.change() instanceof Change.SilenceDns)) {
            awaitMesh(Round.AFTER);
        }
        call(Round.AFTER);
        return outcomes;
    }

    private void start() throws Exception {
        for (Site site : scene.sites()) {
            peers.add(startPeer(site));
        }
        peers.forEach(Peer::awaitHttp);
        stage.launchTargets(this::erl);
        for (CallerKey callerKey : attempts.stream().map(CallerKey::of).distinct().toList()) {
            callers.put(callerKey, launchCaller(callerKey.mode(), callerKey.host()));
        }
        stage.awaitNodes();
        awaitPeers(Round.BEFORE);
        scene.targets().forEach(this::map);
    }

    private Stage.Erl erl(Target target) {
        CallerMode mode =
                target.listing() instanceof Registered(CallerMode own)
                        ? own
                        : CallerMode.NO_SETTING;
        return port -> release.erl(mode, stage.host(target.host()), port);
    }

    /// Starts a caller. An epmdless caller that is configured with the shared port must not listen,
    /// because a target already uses that port.
    private Caller launchCaller(CallerMode mode, int host) throws IOException {
        boolean shares = mode == CallerMode.LIBRARY && scene.hasSharedPort();
        Stage.Erl erl =
                own -> release.erl(mode, stage.host(host), shares ? Scene.SHARED_PORT : own);
        return stage.launchCaller(host, erl, shares ? "-dist_listen false" : "");
    }

    private Peer startPeer(Site site) throws IOException {
        List<String> lines = new ArrayList<>(site.settings());
        if (scene.hasGossipAddress()) {
            lines.add("gossip-address = " + Network.LAN.address(site.host()));
        }
        lines.add("relay = " + (scene.hasRelay() ? "module" : "off"));
        lines.add("join = " + Network.LAN.address(1) + "," + Network.LAN.address(2));
        return Peer.startWith(
                release.launcher(), stage.host(site.host()), String.join("\n", lines));
    }

    private void map(Target target) {
        switch (target.listing()) {
            case Registered _ -> {}
            case MappedByName(int writer) ->
                    stage.host(writer)
                            .put("mappings/" + target.name(), "{\"port\":" + target.port() + "}");
            case MappedByAddress(int writer, Network network) ->
                    map(writer, target.name(), network.address(target.host()), target.port());
        }
    }

    private void map(int writer, String node, String address, int port) {
        String json = "{\"host\":\"%s\",\"port\":%d}".formatted(address, port);
        stage.host(writer).put("mappings/" + node, json);
    }

    private void change() throws Exception {
        for (Attempt attempt : attempts) {
            Call call = attempt.call();
            if (!scene.isRunning(call.target(), call.round()) && hasConnected(attempt.before())) {
                caller(attempt).callAtNodedown(call);
            }
        }
        int host = scene.change().host();
        if (scene.change() instanceof Change.Restart) {
            peers.get(host - 1).stop();
            startPeer(scene.site(host, Round.AFTER)).awaitHttp();
        } else if (!scene.hasPeer(host, Round.AFTER)) {
            peers.get(host - 1).stop();
            awaitClients(host, "maps:get(link, epmesh:info()) =/= up.");
        }
        stage.change(this::erl);
    }

    /// Makes the calls of a round. Skips those that depend on a name server that no longer answers,
    /// since they would only time out.
    private void call(Round round) throws Exception {
        for (Attempt attempt : attempts) {
            Call call = attempt.call();
            if (call.round() == round && (!scene.waitsForDns(call) || needsNoDns(attempt))) {
                outcomes.put(attempt, caller(attempt).call(call));
            }
        }
    }

    /// Whether the attempt connected in the first round without waiting for DNS. A call to the
    /// host's own name with Erlang's resolver does not qualify: that resolver falls back to
    /// loopback only after DNS has failed.
    private boolean needsNoDns(Attempt attempt) {
        boolean isOwnName = attempt.call().target().hostPart().equals("h" + attempt.call().from());
        return hasConnected(attempt.before()) && !(attempt.mode().isOrdinary() && isOwnName);
    }

    private boolean hasConnected(Attempt attempt) {
        Outcome outcome = outcomes.get(attempt);
        return outcome != null && outcome.isConnected();
    }

    private Caller caller(Attempt attempt) {
        return requireNonNull(callers.get(CallerKey.of(attempt)));
    }

    private void awaitMesh(Round round) {
        awaitPeers(round);
        awaitCallers(round);
    }

    private List<Integer> hostsWithPeers(Round round) {
        return Scene.HOSTS.stream().filter(host -> scene.hasPeer(host, round)).toList();
    }

    /// Waits until each running peer knows its nodes, and all that the other peer knows.
    private void awaitPeers(Round round) {
        List<Integer> running = hostsWithPeers(round);
        for (int host : running) {
            eventually().untilAsserted(() -> checkNodesAreKnown(host, round));
        }
        for (int host : running) {
            eventually().untilAsserted(() -> checkAgreement(stage.host(host), running.size()));
        }
    }

    private void checkNodesAreKnown(int host, Round round) {
        List<JsonNode> names = stage.host(host).api("names?scope=local").findParents("node");
        for (Target target : scene.targets()) {
            if (target.host() == host && !target.isMapped() && scene.isRunning(target, round)) {
                assertThat(names).as("%s", target).anyMatch(it -> describes(it, target, round));
            }
        }
        scene.copied()
                .filter(it -> it.host() != host)
                .ifPresent(copied ->
                        assertThat(names)
                                .as("the copy of %s", copied.name())
                                .anyMatch(it -> it.path("node").asString().equals(copied.name())));
    }

    /// Whether a peer's entry for the target is complete. The peer learns a node's host part and
    /// bound address only some time after the node has registered.
    private boolean describes(JsonNode entry, Target target, Round round) {
        boolean hasAddress =
                !(target.binding() instanceof Target.Only(Network only))
                        || only.isLoopback()
                        || target.isNamedByAddress()
                        || entry.path("address").asString().equals(only.address(target.host()));
        return hasAddress
                && entry.path("node").asString().equals(target.name())
                && entry.path("hostIs").asString().equals("verified")
                && entry.path("port").asInt() == scene.port(target, round);
    }

    static void checkAgreement(Host host, int running) {
        assertThat(host.api("peers").findValuesAsString("state"))
                .filteredOn("up"::equals)
                .as("peers that are up on %s", host)
                .hasSize(running);
        JsonNode status = host.api("status");
        assertThat(status.path("converged").asBoolean()).as("%s", status).isTrue();
    }

    /// Waits until the callers know all that their peers know.
    private void awaitCallers(Round round) {
        for (int host : hostsWithPeers(round)) {
            String mark = "mark-%s-%d".formatted(round, host).toLowerCase(Locale.ROOT);
            Marker marker = Marker.add(stage.host(host), mark);
            callers.forEach((key, caller) -> {
                if (key.host() == host) {
                    marker.await(key.mode(), caller.node());
                }
            });
            scene.targets().stream()
                    .filter(it -> it.host() == host && !it.isMapped() && it.isOnlyOnLoopback())
                    .filter(it -> scene.isRunning(it, round))
                    .forEach(this::awaitLoopbackAddress);
        }
    }

    /// Only the clients of a node's own host are told that it listens on loopback.
    private void awaitLoopbackAddress(Target target) {
        String endpoint = "epmesh_names:endpoint(<<\"%s\">>)".formatted(target.name());
        awaitClients(target.host(), "element(1, element(1, " + endpoint + ")) =:= 127.");
    }

    private void awaitClients(int host, String condition) {
        await(new CallerKey(CallerMode.CLIENT, host), condition);
        await(new CallerKey(CallerMode.LIBRARY, host), condition);
    }

    private void await(CallerKey callerKey, String condition) {
        Caller caller = callers.get(callerKey);
        if (caller == null) {
            return;
        }
        eventually()
                .untilAsserted(() ->
                        assertThat(caller.node().eval(condition)).as(condition).isEqualTo("true"));
    }
}
