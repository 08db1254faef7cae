package io.epmesh.chaos.scenes;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.scenes.Target.MappedByAddress;
import io.epmesh.chaos.scenes.Target.MappedByName;
import io.epmesh.chaos.scenes.Target.Registered;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Plays a scene with the peers of a release, and a caller of each [Way] on each host.
final class MeshRun {
    private final Scene scene;
    private final Release release;
    private final Stage stage;
    private final List<Peer> peers = new ArrayList<>();
    private final Map<Seat, Caller> callers = new HashMap<>();

    private record Seat(Way way, int host) {}

    /// Makes one call, or leaves it out.
    interface Calling {
        void call(Way way, Call call, Caller caller) throws Exception;
    }

    private MeshRun(Scene scene, Release release, Stage stage) {
        this.scene = scene;
        this.release = release;
        this.stage = stage;
    }

    /// Offers each call of each way to `calling`, once the mesh is at rest.
    static void play(Scene scene, Release release, Calling calling) throws Exception {
        try (Stage stage = Stage.build(scene)) {
            MeshRun run = new MeshRun(scene, release, stage);
            try {
                run.start();
                run.call(Round.BEFORE, calling);
                run.change();
                run.call(Round.AFTER, calling);
            } finally {
                stage.keepLogs("scenes-" + release.name());
            }
        }
    }

    private void start() throws Exception {
        for (Site site : scene.sites()) {
            peers.add(startPeer(site));
        }
        peers.forEach(Peer::awaitHttp);
        for (Target target : scene.targets()) {
            Way way = target.listing() instanceof Registered(Way own) ? own : Way.NO_SETTING;
            stage.launch(target, release.erl(way, stage.host(target.host()), target.port()));
        }
        for (int host : Scene.HOSTS) {
            for (Way way : Way.values()) {
                Stage.Erl erl = port -> release.erl(way, stage.host(host), port);
                callers.put(
                        new Seat(way, host), stage.launchCaller(host, erl, release.callerFlags()));
            }
        }
        stage.awaitNodes();
        awaitPeers(Round.BEFORE);
        scene.targets().forEach(this::map);
    }

    private Peer startPeer(Site site) throws IOException {
        List<String> lines = new ArrayList<>(site.settings());
        lines.add("gossip-address = " + Network.LAN.address(site.host()));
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

    private void change() throws IOException {
        int host = scene.change().host();
        peers.get(host - 1).stop();
        if (scene.hasPeer(host, Round.AFTER)) {
            startPeer(scene.site(host, Round.AFTER)).awaitHttp();
        }
    }

    private void call(Round round, Calling calling) throws Exception {
        awaitPeers(round);
        awaitCallers(round);
        for (Call call : scene.calls(round)) {
            for (Way way : Way.values()) {
                calling.call(way, call, caller(way, call.from()));
            }
        }
    }

    private Caller caller(Way way, int host) {
        return requireNonNull(callers.get(new Seat(way, host)));
    }

    private List<Integer> hostsWithPeers(Round round) {
        return Scene.HOSTS.stream().filter(host -> scene.hasPeer(host, round)).toList();
    }

    /// Waits until each running peer knows its nodes, and all that the other peer knows.
    private void awaitPeers(Round round) {
        List<Integer> running = hostsWithPeers(round);
        for (int host : running) {
            eventually().untilAsserted(() -> checkNodesAreKnown(host));
        }
        for (int host : running) {
            eventually().untilAsserted(() -> checkAgreement(stage.host(host), running.size()));
        }
    }

    private void checkNodesAreKnown(int host) {
        List<String> verified =
                stage.host(host).api("names?scope=local").findParents("node").stream()
                        .filter(name -> name.path("hostIs").asText().equals("verified"))
                        .map(name -> name.path("node").asText())
                        .toList();
        assertThat(scene.targets())
                .filteredOn(target -> target.host() == host && !target.isMapped())
                .allSatisfy(target -> assertThat(verified).contains(target.name()));
    }

    private static void checkAgreement(Host host, int running) {
        assertThat(host.api("peers").findValuesAsText("state"))
                .filteredOn("up"::equals)
                .as("peers that are up on %s", host)
                .hasSize(running);
        JsonNode status = host.api("status");
        assertThat(status.path("converged").asBoolean()).as("%s", status).isTrue();
    }

    /// A caller that has a new mapping also has all earlier changes. Without this wait, a call
    /// could succeed on what the caller knew before a change.
    private void awaitCallers(Round round) {
        for (int host : hostsWithPeers(round)) {
            String mark = "mark-%s-%d".formatted(round, host).toLowerCase(Locale.ROOT);
            map(host, "mark@" + mark, Network.LAN.address(host), 9);
            // By itself, a node reads the hosts file again only after 5 s.
            String resolves =
                    "inet_db:set_hosts_file(inet_db:res_option(hosts_file)),"
                            + " element(1, inet:getaddr(\"%s\", inet)) =:= ok.".formatted(mark);
            String isListed =
                    "epmesh_names:endpoint(<<\"mark@%s\">>) =/= undefined.".formatted(mark);
            await(caller(Way.ENV, host), resolves);
            await(caller(Way.CLIENT, host), isListed);
            await(caller(Way.LIBRARY, host), isListed);
        }
    }

    private static void await(Caller caller, String condition) {
        eventually()
                .untilAsserted(() ->
                        assertThat(caller.node().eval(condition)).as(condition).isEqualTo("true"));
    }
}
