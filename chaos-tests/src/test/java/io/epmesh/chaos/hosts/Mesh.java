package io.epmesh.chaos.hosts;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;

/// Hosts that each have a peer, joined to one mesh. The peers' logs are kept in `target/logs`.
public final class Mesh implements AutoCloseable {
    /// The design limit for a change on a reachable host to spread through the mesh. Pass it to
    /// [Timing#promised].
    public static final Duration PROMPT = Duration.ofSeconds(1);

    private final Hosts hosts;
    private final String name;
    private final List<Peer> peers = new ArrayList<>();
    private final List<ErlangNode> nodes = new ArrayList<>();

    private Mesh(Hosts hosts, String name) {
        this.hosts = hosts;
        this.name = name;
    }

    /// Starts `count` hosts and their peers, and waits until each peer knows all others.
    ///
    /// @param name of the directory for the logs
    public static Mesh start(int count, String name) throws IOException {
        Mesh mesh = new Mesh(Hosts.start(count), name);
        try {
            mesh.startPeers();
            return mesh;
        } catch (RuntimeException | Error | IOException failed) {
            mesh.close();
            throw failed;
        }
    }

    private void startPeers() throws IOException {
        Host first = hosts.host(1);
        peers.add(Peer.first(first));
        for (Host host : hosts.all().subList(1, hosts.all().size())) {
            peers.add(Peer.joining(host, first));
        }
        awaitPeers();
    }

    /// Starts an Erlang node on the host with this number, and waits until it is registered there.
    public ErlangNode startNode(int number, String name, int port) throws Exception {
        ErlangNode node = ErlangNode.start(host(number), name, port);
        nodes.add(node);
        return node;
    }

    /// Restarts all killed peers, and waits until each knows all others.
    public void restartPeers() throws IOException {
        for (Peer peer : peers) {
            if (!peer.isRunning()) {
                peer.restart();
            }
        }
        awaitPeers();
    }

    private void awaitPeers() {
        peers.forEach(Peer::awaitEpmd);
        eventually().untilAsserted(this::checkAllPeersAreUp);
    }

    /// Ends all nodes and faults, and waits until no trace of them is left, for the next test.
    void reset() {
        hosts.heal();
        nodes.forEach(ErlangNode::kill);
        nodes.clear();
        eventually().untilAsserted(this::checkAllPeersAreUp);
        eventually().untilAsserted(this::checkNoNodes);
    }

    private void checkNoNodes() {
        onAllHosts(host ->
                assertThat(host.api("names?scope=mesh").findParents("node"))
                        .as("names on %s", host)
                        .noneMatch(name -> name.path("source").asString().equals("live")));
    }

    public Hosts hosts() {
        return hosts;
    }

    /// The host with this number, from 1.
    public Host host(int number) {
        return hosts.host(number);
    }

    /// The peer of the host with this number, from 1.
    public Peer peer(int number) {
        return peers.get(number - 1);
    }

    /// Fails unless every peer sees every peer up.
    public void checkAllPeersAreUp() {
        onAllHosts(host ->
                assertThat(host.api("peers").findParents("id"))
                        .as("peers on %s", host)
                        .hasSize(hosts.all().size())
                        .allSatisfy(
                                peer -> assertThat(peer.path("state").asString()).isEqualTo("up")));
    }

    /// Fails unless `epmesh status` on every host says that all peers are equal.
    public void checkAllAreConverged() {
        onAllHosts(host -> {
            Finished status = host.epmesh("status", "--format", "json");
            assertThat(status.exit()).as("%s on %s", status, host).isZero();
            assertThat(status.json().findParents("converged"))
                    .as("%s on %s", status, host)
                    .singleElement()
                    .satisfies(answer ->
                            assertThat(answer.path("converged").asString()).isEqualTo("true"));
        });
    }

    /// Asserts that every peer resolves a full name to `port`, or to nothing if `port` is empty.
    public void checkLookup(String fullName, OptionalInt port) {
        onAllHosts(host -> checkLookup(host, fullName, port));
    }

    private void onAllHosts(Consumer<Host> check) {
        hosts.all().parallelStream().forEach(check);
    }

    /// Asserts that one peer resolves a full name to `port`, or to nothing if `port` is empty.
    public static void checkLookup(Host host, String fullName, OptionalInt port) {
        assertThat(host.epmdOf("127.0.0.1").lookup(fullName))
                .as("%s on %s", fullName, host)
                .isEqualTo(port);
    }

    /// Fails unless a name of the mesh is in this state on a host.
    public static void checkState(Host host, String fullName, String state) {
        assertThat(host.api("names?scope=mesh").findParents("node"))
                .as("names on %s", host)
                .filteredOn(name -> name.path("node").asString().equals(fullName))
                .singleElement()
                .satisfies(name -> assertThat(name.path("state").asString()).isEqualTo(state));
    }

    @Override
    public void close() throws IOException {
        try {
            hosts.keepLogs(name);
        } finally {
            hosts.close();
        }
    }
}
