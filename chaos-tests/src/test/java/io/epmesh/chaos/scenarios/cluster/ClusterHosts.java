package io.epmesh.chaos.scenarios.cluster;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Workplace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/// Three hosts with a peer, a container of h1 (h4), and a host without a peer (h5).
final class ClusterHosts implements AutoCloseable {
    static final String MODULE = "-epmd_module epmesh_epmd";
    static final String SHOP = "EPMESH_AUTO_CONNECT='shop*@*'";

    private final String erl;
    private final Hosts hosts;
    private final List<Peer> peers = new ArrayList<>();

    ClusterHosts(Otp otp) throws IOException {
        erl = otp.erl();
        hosts = Hosts.start(5);
    }

    void startPeers() throws IOException {
        Workplace.of(host(1)).installClient();
        String first =
                "gossip-address = %s\nregister-allow = %s"
                        .formatted(host(1).address(), host(4).address());
        peers.add(Peer.start(host(1), first));
        peers.add(Peer.joining(host(2), host(1)));
        peers.add(Peer.joining(host(3), host(1)));
        peers.forEach(Peer::awaitHttp);
    }

    Host host(int number) {
        return hosts.host(number);
    }

    Peer peer(int number) {
        return peers.get(number - 1);
    }

    /// Starts a node without waiting for it.
    ErlangNode launch(int host, String name, String variables, String flags) throws IOException {
        String peer = host > 3 ? "EPMESH_PEER=" + host(1).address() : "";
        String line =
                "%s %s exec %s -start_epmd false -sname %s %s"
                        .formatted(peer, variables, erl, name, flags);
        return ErlangNode.shell(Workplace.of(host(host)), line, name);
    }

    ErlangNode start(int host, String name, String variables, String flags) throws Exception {
        ErlangNode node = launch(host, name, variables, flags + " " + ErlangNode.SETUP_TIME);
        node.awaitStart();
        return node;
    }

    /// Starts `shop` on h5, as a member.
    ErlangNode startMember(String flags) throws Exception {
        String mapping =
                "{\"host\":\"%s\",\"port\":9100,\"member\":true}".formatted(host(5).address());
        host(1).put("mappings/shop@h5", mapping);
        return start(5, "shop", SHOP, MODULE + port(9100) + flags);
    }

    static String port(int port) {
        return " -kernel inet_dist_listen_min %d inet_dist_listen_max %<d ".formatted(port);
    }

    /// What a host knows of each node: its state, and for a split also the nodes that it lacks.
    Map<String, String> states(int host) {
        Map<String, String> states = new TreeMap<>();
        for (JsonNode node : host(host).api("cluster").path("names")) {
            StringBuilder text = new StringBuilder(node.at("/cluster/state").asString());
            node.at("/cluster/lacks").forEach(it -> text.append(' ').append(it.asString()));
            states.put(node.path("node").asString(), text.toString());
        }
        return states;
    }

    void awaitStates(int host, Map<String, String> expected) {
        eventually().untilAsserted(() -> assertThat(states(host)).isEqualTo(expected));
    }

    /// The lines of a peer's log that report the start or the end of a split.
    List<String> splitEvents(int host) throws IOException {
        return peer(host).log().lines().filter(it -> it.matches(".* split(-over)? .*")).toList();
    }

    @Override
    public void close() throws IOException {
        hosts.keepLogs("cluster");
        hosts.close();
    }
}
