package io.epmesh.chaos.scenarios.commands;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.BridgeNetworks;
import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Finished;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.scenarios.commands.RelayedPair.Caller;
import io.epmesh.chaos.scenarios.commands.RelayedPair.Target;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Three peers with `relay = module`, behind firewalls that are open only for peers and members. As
/// in the Compose example, the peer of h1 runs in a container. h1 and h2 each have a container for
/// nodes, at the same address. h4 has no peer, and only the peer of h2 relays for it.
final class RelayedHosts implements AutoCloseable {
    private static final String CONTAINER_ADDRESS = "172.17.0.3";

    private final Hosts hosts;
    private final Path client;
    private int runs;

    /// The results of the ping and of `doctor`.
    record Answers(boolean pong, Finished doctor) {}

    /// Where a node or a command runs, and the variables with which it finds its peer.
    private record Place(Host host, Map<String, String> variables) {}

    private RelayedHosts(Hosts hosts, Path client) {
        this.hosts = hosts;
        this.client = client;
    }

    /// @param client the compiled `ErlangClient`
    static RelayedHosts start(Path client) throws IOException {
        RelayedHosts relayed = new RelayedHosts(Hosts.start(8), client);
        try {
            relayed.startPeers();
            return relayed;
        } catch (IOException | RuntimeException | AssertionError e) {
            relayed.close();
            throw e;
        }
    }

    private void startPeers() throws IOException {
        hosts.forgetNames();
        BridgeNetworks.attach(host(1), peerContainer(), host(6));
        BridgeNetworks.attach(host(2), host(7), host(8));
        BridgeNetworks.publish(host(1), 4370);
        BridgeNetworks.publish(host(1), 4372);
        for (Host host : List.of(host(2), host(3))) {
            host.acceptOnly("4370", "4372");
            BridgeNetworks.shell(
                    host,
                    "iptables -w -I INPUT -s 172.17.0.0/16,%s -p tcp --dport 4369 -j ACCEPT"
                            .formatted(host(4).address()));
        }
        String common =
                "relay = module\njoin = %s\nmesh-read-allow = peers,%s\n"
                        .formatted(host(2).address(), host(4).address());
        String published =
                "host-name = h1\nadvertise = %1$s\ngossip-advertise = %1$s\n"
                        .formatted(host(1).address());
        String own = "gossip-address = %s\n".formatted(host(2).address());
        List.of(
                        Peer.start(
                                host(2),
                                common + own + BridgeNetworks.ALLOW + "," + host(4).address()),
                        Peer.start(peerContainer(), common + published + BridgeNetworks.ALLOW),
                        Peer.start(host(3), common + "remote-access = true"))
                .forEach(Peer::awaitHttp);
    }

    /// Starts the nodes of a pair, and asks `doctor` and a ping about them.
    Answers ask(RelayedPair pair) throws Exception {
        int number = ++runs;
        String name = "b%d@%s".formatted(number, hostPart(pair));
        Place from = place(pair.caller());
        String callerName = "a%d@%s".formatted(number, name.contains(".") ? "a.example" : "a");
        List<String> bound =
                pair.onLoopback()
                        ? List.of("-kernel", "inet_dist_use_interface", "{127,0,0,1}")
                        : List.of();
        try (ErlangNode target = launch(place(pair.target()), name, 10_000 + number, bound);
                ErlangNode caller = launch(from, callerName, 0, List.of("-dist_listen", "false"))) {
            target.awaitStart();
            caller.awaitStart();
            for (Host peer : List.of(peerContainer(), host(2), host(3))) {
                eventually()
                        .untilAsserted(() -> assertThat(peer.get("/api/v1/names")).contains(name));
            }
            boolean isInPeer = pair.caller() == Caller.PEER_CONTAINER;
            Finished doctor = doctor(isInPeer ? new Place(peerContainer(), Map.of()) : from, name);
            return new Answers(
                    doctor.exit() == 0 ? caller.reaches(name) : caller.reachesSoon(name), doctor);
        }
    }

    private static Finished doctor(Place place, String node) {
        ProcessBuilder command = place.host().process(Peer.commandLine("doctor", node));
        command.environment().putAll(place.variables());
        return Commands.run(Peer.withApp(command));
    }

    private ErlangNode launch(Place place, String name, int port, List<String> flags)
            throws IOException {
        List<String> erl = new ArrayList<>(List.of("env"));
        place.variables().forEach((key, value) -> erl.add(key + "=" + value));
        erl.addAll(List.of("erl", "-pa", client.toString(), "-epmd_module", "epmesh_epmd"));
        return ErlangNode.launchWith(erl, place.host(), name, port, flags.toArray(String[]::new));
    }

    private String hostPart(RelayedPair pair) {
        Host own = place(pair.target()).host();
        Host machine =
                switch (pair.target()) {
                    case CONTAINER_OF_DOCKER_HOST -> host(1);
                    case CONTAINER_OF_HOST -> host(2);
                    case HOST, MEMBER -> own;
                };
        return switch (pair.name()) {
            case OWN_NAME -> own.name();
            case OWN_ADDRESS -> own.equals(machine) ? own.address() : CONTAINER_ADDRESS;
            case HOST_NAME -> machine.name();
            case HOST_ADDRESS -> machine.address();
        };
    }

    private Place place(Caller caller) {
        return switch (caller) {
            case PEER_CONTAINER -> place(Target.CONTAINER_OF_DOCKER_HOST);
            case DOCKER_HOST -> withPeer(host(1), "172.17.0.2");
            case HOST -> new Place(host(3), Map.of());
            case FORWARDED_PORT -> new Place(host(3), Map.of("EPMESH_VIA", "127.0.0.1:4369"));
            case MEMBER -> place(Target.MEMBER);
            case MEMBER_WITHOUT_RELAY -> withPeer(host(4), host(3).address());
        };
    }

    private Place place(Target target) {
        return switch (target) {
            case CONTAINER_OF_DOCKER_HOST -> withPeer(host(6), "172.17.0.2");
            case CONTAINER_OF_HOST -> withPeer(host(8), "172.17.0.1");
            case HOST -> new Place(host(2), Map.of());
            case MEMBER -> withPeer(host(4), host(2).address());
        };
    }

    private static Place withPeer(Host host, String peer) {
        return new Place(host, Map.of("EPMESH_PEER", peer));
    }

    private Host peerContainer() {
        return host(5);
    }

    private Host host(int number) {
        return hosts.host(number);
    }

    @Override
    public void close() throws IOException {
        hosts.keepLogs("RelayedPangTest");
        hosts.close();
    }
}
