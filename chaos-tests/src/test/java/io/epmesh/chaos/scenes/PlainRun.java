package io.epmesh.chaos.scenes;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static java.util.Objects.requireNonNull;

import io.epmesh.chaos.hosts.Host;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The reference run: plays a scene with Erlang's own epmd and without epmesh. In place of a
/// mapping, the caller gets the target's fixed port through `-erl_epmd_port`.
final class PlainRun {
    private static final Stage.Erl ERL = _ -> List.of("erl");

    private final Scene scene;
    private final Stage stage;
    private final List<Process> epmds = new ArrayList<>();
    private final Map<Kind, Caller> callers = new HashMap<>();
    private final Map<Call, Outcome> outcomes = new HashMap<>();

    /// Calls of one kind share a caller.
    private record Kind(int host, String flags) {
        static Kind of(Call call) {
            Target target = call.target();
            String fixed = "-dist_listen false -erl_epmd_port " + target.port();
            return new Kind(call.from(), target.isMapped() ? fixed : "");
        }
    }

    private PlainRun(Scene scene, Stage stage) {
        this.scene = scene;
        this.stage = stage;
    }

    /// The outcome of each call, except those that would only wait for a silent name server.
    static Map<Call, Outcome> outcomes(Scene scene) throws Exception {
        try (Stage stage = Stage.build(scene)) {
            return new PlainRun(scene, stage).play();
        }
    }

    private Map<Call, Outcome> play() throws Exception {
        startEpmds();
        startNodes();
        call(Round.BEFORE);
        change();
        call(Round.AFTER);
        return outcomes;
    }

    private void change() throws Exception {
        for (Call call : scene.calls(Round.AFTER)) {
            if (!scene.isRunning(call.target(), Round.AFTER)
                    && requireNonNull(outcomes.get(call.before())).isConnected()) {
                caller(call).callAtNodedown(call);
            }
        }
        int host = scene.change().host();
        if (!scene.hasPeer(host, Round.AFTER)) {
            stage.host(host).kill(epmds.get(host - 1));
        }
        stage.change(_ -> ERL);
    }

    private void startEpmds() throws IOException {
        for (int number : Scene.HOSTS) {
            Host host = stage.host(number);
            epmds.add(host.process("epmd").start());
            eventually().untilAsserted(() -> host.epmdOf("127.0.0.1").names());
        }
    }

    private void startNodes() throws Exception {
        stage.launchTargets(_ -> ERL);
        for (Kind kind : scene.calls(Round.BEFORE).stream().map(Kind::of).distinct().toList()) {
            callers.put(kind, stage.launchCaller(kind.host(), ERL, kind.flags()));
        }
        stage.awaitNodes();
    }

    private void call(Round round) throws Exception {
        for (Call call : scene.calls(round)) {
            if (!scene.waitsForDns(call)) {
                outcomes.put(call, caller(call).call(call));
            }
        }
    }

    private Caller caller(Call call) {
        return requireNonNull(callers.get(Kind.of(call)));
    }
}
