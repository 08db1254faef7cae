package io.epmesh.chaos.scenes;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Workplace;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The hosts of a [MemberScene], with plain Erlang or with epmesh. Closing the stage ends all
/// processes on them.
final class MemberStage implements AutoCloseable {
    private final MemberScene scene;
    private final Hosts hosts;

    /// What the shell of a host has run before any command, by the host's number.
    private final Map<Integer, String> profiles = new HashMap<>();

    MemberStage(MemberScene scene) throws IOException {
        this.scene = scene;
        this.hosts = Hosts.start(4);
    }

    /// Sets up the addresses and resolvers.
    void connectHosts() throws IOException {
        hosts.forgetNames();
        for (int number = 1; number <= 3; number++) {
            hosts.write(hosts.host(number), "hosts", scene.hostsFile(number));
            if (scene.link() == MemberScene.Link.IPV6_ONLY) {
                run(number, "ip address flush dev eth0");
                run(number, "ip address add %s/64 dev eth0 nodad".formatted(scene.address(number)));
            }
        }
        if (scene.link() == MemberScene.Link.PUBLISHED) {
            run(
                    4,
                    """
                    set -e; echo 1 >/proc/sys/net/ipv4/ip_forward
                    iptables -w -t nat -A PREROUTING ! -s %1$s -p tcp -j DNAT --to-destination %1$s
                    iptables -w -t nat -A POSTROUTING -j MASQUERADE
                    """
                            .formatted(scene.address(3)));
        }
    }

    /// Starts the peers, adds the member's mapping, and gives the shells of h1 and h3 the client.
    ///
    /// @return the peer of h2
    Peer startMesh() throws IOException {
        // Behind a published port, the member asks from another address than the mapped one.
        String readers =
                scene.link() == MemberScene.Link.PUBLISHED
                        ? "\nmesh-read-allow = peers,mapped," + scene.address(3)
                        : "";
        Peer first = Peer.start(hosts.host(1), "gossip-address = " + scene.address(1) + readers);
        Peer second =
                Peer.start(hosts.host(2), "join = " + scene.bracketed(scene.address(1)) + readers);
        List.of(first, second).forEach(Peer::awaitHttp);
        run(
                1,
                "epmesh add-node --member db@h3 '%s:4380'"
                        .formatted(scene.bracketed(scene.memberAddress())));
        profiles.put(1, run(1, "epmesh env --client"));
        profiles.put(
                3,
                run(3, "epmesh env --client") + "export EPMESH_PEER=" + scene.askedPeers() + "\n");
        return second;
    }

    /// Waits until the peer of h2 lists these nodes.
    void awaitListed(String... nodes) {
        eventually()
                .untilAsserted(() ->
                        assertThat(hosts.host(2).api("names?scope=mesh").findValuesAsString("node"))
                                .contains(nodes));
    }

    Host host(int number) {
        return hosts.host(number);
    }

    /// Starts a node in the shell of a host.
    ErlangNode startNode(int host, String name, String flags) throws Exception {
        return start(host, profile(host) + erl(name, flags), name);
    }

    /// Starts a node that knows nothing of epmesh.
    ErlangNode startOrdinaryNode(int host, String name, String flags) throws Exception {
        return start(host, erl(name, flags), name);
    }

    private String erl(String name, String flags) {
        return "exec erl -sname %s %s %s %s"
                .formatted(name, scene.protocolFlags(), ErlangNode.SETUP_TIME, flags);
    }

    private ErlangNode start(int host, String command, String name) throws Exception {
        ErlangNode node = ErlangNode.shell(Workplace.of(hosts.host(host)), command, name);
        node.awaitStart();
        return node;
    }

    /// Prepares a command for the shell of a host.
    ProcessBuilder shell(int host, String command) throws IOException {
        return Workplace.of(hosts.host(host)).shell(profile(host) + command);
    }

    private String profile(int host) {
        return profiles.getOrDefault(host, "");
    }

    private String run(int host, String command) throws IOException {
        return Commands.run(shell(host, command)).orFail().out();
    }

    @Override
    public void close() throws IOException {
        try {
            hosts.keepLogs("scenes-member");
        } finally {
            hosts.close();
        }
    }
}
