package io.epmesh.chaos.scenes;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.programs.ScriptedNameServer;
import io.epmesh.chaos.programs.ScriptedNameServer.Behaviour;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// The hosts of a [NameScene], with their name servers, peers and nodes. Closing the stage ends all
/// of them.
final class NameStage implements AutoCloseable {
    /// How long h2 is down in [Event#LONG_OUTAGE]. That exceeds the 15 s after which version 0.10.0
    /// gave a host's names to a copy. No expectation depends on this time.
    private static final Duration OUTAGE = Duration.ofSeconds(16);

    private final NameScene scene;
    private final Release release;
    private final Hosts hosts;
    private final List<ScriptedNameServer> nameServers = new ArrayList<>();
    private final List<Peer> peers = new ArrayList<>();
    private final List<ErlangNode> starting = new ArrayList<>();
    private final List<ErlangNode> onRebootingHost = new ArrayList<>();
    private int lastPort = 9100;

    NameStage(NameScene scene, Release release) throws IOException {
        this.scene = scene;
        this.release = release;
        this.hosts = Hosts.start(NameScene.HOSTS.size());
    }

    Host host(int number) {
        return hosts.host(number);
    }

    /// Makes the moment's event happen, and waits until the peers agree on its result.
    void enter(Moment moment) throws Exception {
        switch (moment.event()) {
            case START, SILENT_START -> start(moment);
            case NAMES_MOVE -> publishZones(moment);
            case NAMES_VANISH -> nameServers.forEach(it -> it.publish(Map.of()));
            case NAME_SERVERS_END -> nameServers.forEach(ScriptedNameServer::close);
            case VPN_ENDS -> endVpn();
            case SILENCE -> nameServers.forEach(it -> it.behave(Behaviour.DEAD));
            case SHUTDOWN -> shutDown(moment);
            case LONG_OUTAGE -> moment.peers().forEach(this::awaitLongOutage);
            case BOOT -> boot();
        }
        awaitNodeLists(moment, moment.peers());
        awaitAgreement(moment.peers());
    }

    private void start(Moment moment) throws Exception {
        for (int number : NameScene.HOSTS) {
            StringBuilder file = new StringBuilder("127.0.0.1 localhost\n");
            NameScene.addresses(scene.files(), number)
                    .forEach((name, address) -> file.append(address + " " + name + "\n"));
            hosts.write(host(number), "hosts", file.toString());
            hosts.write(host(number), "resolv.conf", Stage.RESOLVER);
            nameServers.add(
                    ScriptedNameServer.onLoopback(
                            host(number), moment.isSilent() ? Behaviour.DEAD : Behaviour.HEALTHY));
        }
        publishZones(moment);
        if (scene.hasVpn()) {
            Stage.addVpn(hosts);
        }
        String join = "join = " + Network.LAN.address(1) + "," + Network.LAN.address(2);
        for (int number : moment.peers()) {
            peers.add(Peer.startWith(release.launcher(), host(number), "relay = off\n" + join));
        }
        if (!scene.hasThirdPeer()) {
            Process _ = host(3).process("epmd").start();
            eventually().untilAsserted(() -> host(3).epmdOf("127.0.0.1").names());
        }
        peers.forEach(Peer::awaitHttp);
        startServices(NameScene.HOSTS);
    }

    private void publishZones(Moment moment) {
        for (int number : NameScene.HOSTS) {
            nameServers.get(number - 1).publish(NameScene.addresses(moment.zones(), number));
        }
    }

    /// Starts the services' nodes on some hosts. The nodes of one service start in turn, because
    /// the mesh ranks them by age.
    private void startServices(List<Integer> where) throws Exception {
        for (int turn = 0; turn < NameScene.HOSTS.size(); turn++) {
            for (Service service : scene.services()) {
                if (turn < service.hosts().size() && where.contains(service.hosts().get(turn))) {
                    var _ =
                            launch(
                                    CallerMode.NO_SETTING,
                                    service.hosts().get(turn),
                                    service.name());
                }
            }
            awaitNodes();
        }
    }

    private void endVpn() {
        nameServers.forEach(ScriptedNameServer::close);
        for (int number : Scene.HOSTS) {
            host(number).run("ip", "route", "delete", Network.VPN.address(0) + "/24").orFail();
        }
    }

    /// The peer tells the others that its nodes have ended before it stops, as in an orderly
    /// shutdown.
    private void shutDown(Moment moment) {
        onRebootingHost.forEach(ErlangNode::kill);
        onRebootingHost.clear();
        List<Integer> all = NameScene.HOSTS.stream().filter(scene::hasPeer).toList();
        awaitNodeLists(moment, all);
        awaitAgreement(all);
        rebootingPeer().stop();
    }

    private void awaitLongOutage(int observer) {
        eventually()
                .untilAsserted(() ->
                        assertThat(host(observer).api("peers").findParents("state"))
                                .anyMatch(NameStage::isLongDown));
    }

    private static boolean isLongDown(JsonNode peer) {
        return peer.path("state").asString().equals("orphaned")
                && peer.path("lastHeardMs").asLong() >= OUTAGE.toMillis();
    }

    private void boot() throws Exception {
        rebootingPeer().restartInAnotherBoot();
        rebootingPeer().awaitHttp();
        startServices(List.of(NameScene.REBOOTING_HOST));
    }

    private Peer rebootingPeer() {
        return peers.get(NameScene.REBOOTING_HOST - 1);
    }

    /// Waits until each of these peers lists exactly the services that run on its host.
    private void awaitNodeLists(Moment moment, List<Integer> numbers) {
        for (int number : numbers) {
            List<String> running =
                    scene.services().stream()
                            .filter(it -> moment.hosts(it).contains(number))
                            .map(Service::name)
                            .toList();
            eventually()
                    .untilAsserted(() ->
                            assertThat(listedServices(number))
                                    .as("the services of h%d", number)
                                    .containsExactlyInAnyOrderElementsOf(running));
        }
    }

    private List<String> listedServices(int number) {
        return host(number).api("names?scope=local").findParents("node").stream()
                .filter(it -> it.path("hostIs").asString().equals("verified"))
                .map(it -> it.path("node").asString())
                .filter(name -> scene.services().stream().anyMatch(it -> it.name().equals(name)))
                .toList();
    }

    private void awaitAgreement(List<Integer> numbers) {
        for (int number : numbers) {
            eventually().untilAsserted(() -> MeshRun.checkAgreement(host(number), numbers.size()));
        }
    }

    /// Launches a caller. [#awaitNodes] waits for its start.
    ErlangNode launchCaller(CallerMode mode, int host) throws IOException {
        return launch(mode, host, "c%d@h%d".formatted(lastPort + 1, host));
    }

    private ErlangNode launch(CallerMode mode, int host, String name) throws IOException {
        int port = ++lastPort;
        List<String> erl = release.erl(mode, host(host), port);
        String[] flags = (Stage.FRUGAL + " -hidden").split(" ");
        ErlangNode node = ErlangNode.launchWith(erl, host(host), name, port, flags);
        starting.add(node);
        if (host == NameScene.REBOOTING_HOST) {
            onRebootingHost.add(node);
        }
        return node;
    }

    /// Waits for all nodes that were launched.
    void awaitNodes() throws InterruptedException {
        for (ErlangNode node : starting) {
            node.awaitStart();
        }
        starting.clear();
    }

    @Override
    public void close() throws IOException {
        nameServers.forEach(ScriptedNameServer::close);
        try {
            hosts.keepLogs("scenes-names");
        } finally {
            hosts.close();
        }
    }
}
