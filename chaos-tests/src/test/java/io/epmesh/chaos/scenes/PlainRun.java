package io.epmesh.chaos.scenes;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static java.util.Objects.requireNonNull;

import io.epmesh.chaos.hosts.Host;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Plays a scene with Erlang's own epmd, and nothing of ours. A mapped target is called by a node
/// that has its fixed port in `-erl_epmd_port`.
final class PlainRun {
    private static final List<String> ERL = List.of("erl");

    private final Scene scene;
    private final Stage stage;
    private final List<Process> epmds = new ArrayList<>();
    private final Map<Kind, Caller> callers = new HashMap<>();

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

    /// The network of each call that connects.
    static Map<Call, Network> connections(Scene scene) throws Exception {
        try (Stage stage = Stage.build(scene)) {
            return new PlainRun(scene, stage).play();
        }
    }

    private Map<Call, Network> play() throws Exception {
        startEpmds();
        startNodes();
        Map<Call, Network> connections = call(Round.BEFORE);
        if (scene.change() instanceof Change.Stop(int host)) {
            stage.host(host).kill(epmds.get(host - 1));
        }
        connections.putAll(call(Round.AFTER));
        return connections;
    }

    private void startEpmds() throws IOException {
        for (int number : Scene.HOSTS) {
            Host host = stage.host(number);
            epmds.add(host.process("epmd").start());
            eventually().untilAsserted(() -> host.epmdOf("127.0.0.1").names());
        }
    }

    private void startNodes() throws Exception {
        for (Target target : scene.targets()) {
            stage.launch(target, ERL);
        }
        for (Kind kind : scene.calls(Round.BEFORE).stream().map(Kind::of).distinct().toList()) {
            callers.put(kind, stage.launchCaller(kind.host(), _ -> ERL, kind.flags()));
        }
        stage.awaitNodes();
    }

    private Map<Call, Network> call(Round round) throws Exception {
        Map<Call, Network> connections = new HashMap<>();
        for (Call call : scene.calls(round)) {
            Caller caller = requireNonNull(callers.get(Kind.of(call)));
            caller.connect(call).ifPresent(network -> connections.put(call, network));
        }
        return connections;
    }
}
