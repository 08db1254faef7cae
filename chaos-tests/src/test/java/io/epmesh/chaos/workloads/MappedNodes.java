package io.epmesh.chaos.workloads;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;

/// Real nodes that register nowhere, and their mappings. A node keeps running for a while after its
/// mapping was replaced or removed, so a caller with an outdated mapping gets a wrong answer. Used
/// by the thread of the run.
final class MappedNodes {
    /// Callers stay connected to this node, which is redeployed only if its host has failed.
    static final String STABLE = "db@services";

    static final List<String> NAMES = List.of(STABLE, "m1@services", "m2@services", "m3@services");

    private static final int INSTANCES_PER_NAME = 3;

    /// One incarnation of a mapped node.
    record Instance(Host host, ErlangNode node) {}

    private final Clients clients;

    /// Oldest first.
    private final List<Instance> instances = new ArrayList<>();

    MappedNodes(Clients clients) {
        this.clients = clients;
    }

    /// Redeploys a random node, or removes its mapping.
    void change(Random random) throws Exception {
        if (clients.cluster().responsive().isEmpty()) {
            return;
        }
        String name = NAMES.get(random.nextInt(1, NAMES.size()));
        if (running(STABLE).isEmpty()) {
            deploy(STABLE, random);
        } else if (random.nextInt(3) == 0) {
            MappingWriter.remove(anyHost(random), clients, name);
        } else {
            deploy(name, random);
        }
    }

    /// Starts a node at a new port of a random host, and maps it at a random peer.
    void deploy(String name, Random random) throws Exception {
        Host host = anyHost(random);
        int port = clients.cluster().port(host);
        // No epmd has port 1, so the node registers nowhere.
        List<String> flags = Caller.flags(host, "-hidden -epmd_port 1 -erl_epmd_port " + port);
        instances.add(
                new Instance(
                        host, ErlangNode.start(host, name, port, flags.toArray(String[]::new))));
        MappingWriter.put(anyHost(random), clients, name, host.address(), port);
        running(name).reversed().stream()
                .skip(INSTANCES_PER_NAME)
                .filter(old -> clients.cluster().responsive().contains(old.host()))
                .forEach(old -> old.node().kill());
    }

    /// The instances that have not ended, oldest first.
    List<Instance> running() {
        instances.removeIf(it -> !it.node().process().isAlive());
        return List.copyOf(instances);
    }

    private List<Instance> running(String name) {
        return running().stream().filter(it -> it.node().name().equals(name)).toList();
    }

    /// The port of each mapped name, as the first peer has it.
    Map<String, Integer> mappedPorts() {
        return clients.hosts().getFirst().api("mappings").findParents("node").stream()
                .collect(
                        Collectors.toMap(
                                it -> it.path("node").asString(), it -> it.path("port").asInt()));
    }

    private Host anyHost(Random random) {
        List<Host> hosts = clients.cluster().responsive();
        return hosts.get(random.nextInt(hosts.size()));
    }
}
