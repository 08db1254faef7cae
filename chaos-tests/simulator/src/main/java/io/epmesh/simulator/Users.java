package io.epmesh.simulator;

import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.RuleId;
import io.epmesh.addon.relay.rules.RulePlanner;
import io.epmesh.addon.relay.rules.RuleRequest;
import io.epmesh.addon.relay.rules.Sides;
import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.replica.Barrier;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingValue;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodeMapping;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PublishedNode;
import io.epmesh.names.PublishedNode.EpmdFields;
import io.epmesh.names.PublishedNode.Flag;
import io.epmesh.names.PublishedNode.NodeAddresses;
import io.epmesh.simulator.Event.Operation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// What nodes and operators do on the hosts of a mesh. Names and values follow the production
/// rules.
final class Users {
    private static final Effect SLOW = new Effect.Slow(Duration.ofMillis(50), Duration.ofMillis(5));

    private final SimulatedMesh mesh;
    private final int padding;

    /// @param padding unused bytes in every value; large ones split messages into parts
    Users(SimulatedMesh mesh, int padding) {
        this.mesh = mesh;
        this.padding = padding;
    }

    /// The entries of a peer without nodes: its description of itself.
    static PMap<Key, Bytes> description(SimulatedPeer peer) {
        String host = "h" + peer.number;
        PeerDescription description =
                new PeerDescription(
                        4369,
                        "1",
                        host + ":4370",
                        List.of(host, host + ".example"),
                        List.of("10.0.0." + peer.number));
        return HashTreePMap.singleton(PeerDescription.KEY, description.encode());
    }

    void carryOut(Operation operation) {
        SimulatedPeer peer = mesh.peer(operation.host());
        if (peer.awake().isEmpty()) {
            return;
        }
        FullName node = new FullName(operation.name(), operation.part());
        switch (operation.act()) {
            case REGISTER -> {
                PublishedNode registration = registration(operation, node, peer);
                mesh.own(peer, peer.own.plus(registration.key(), registration.encode()));
            }
            case UNREGISTER -> mesh.own(peer, peer.own.minus(PublishedNode.key(node.name())));
            case PUT -> {
                NodeMapping mapping =
                        new NodeMapping(
                                node,
                                new MappingValue(
                                        Optional.of("x".repeat(padding)).filter(x -> !x.isEmpty()),
                                        operation.port(),
                                        false,
                                        false),
                                "10.1.0." + operation.index() % 250,
                                "h" + peer.number,
                                Optional.empty());
                mesh.write(peer, NodeMapping.key(node), Optional.of(mapping.encode()));
            }
            case REMOVE -> remove(peer, NodeMapping.key(node));
            case CUT -> addRule(operation, peer, Effect.stall());
            case SLOW -> addRule(operation, peer, SLOW);
            case FIX -> write(peer, planner(peer).fix(sides(operation)).changes());
            case SWEEP -> {
                List<MappingChange> stale = peer.observer().staleRules();
                mesh.rules.checkSweep(stale, mesh.now());
                write(peer, stale);
            }
        }
        mesh.network.traffic.hit("operation " + operation.act());
    }

    private void addRule(Operation operation, SimulatedPeer peer, Effect effect) {
        Optional<Duration> lasts =
                operation.port() % 3 == 0 ? Optional.of(RuleOracle.BRIEF) : Optional.empty();
        RuleRequest request =
                new RuleRequest(sides(operation), effect, operation.port() % 5 == 0, lasts);
        List<MappingChange> changes =
                planner(peer)
                        .add(request, new RuleId(operation.index()), Optional.empty())
                        .changes();
        mesh.rules.checkRule(changes, peer.running().orElseThrow().mappings());
        write(peer, changes);
    }

    private static RulePlanner planner(SimulatedPeer peer) {
        return peer.observer().planner("h" + peer.number);
    }

    private void write(SimulatedPeer peer, List<MappingChange> changes) {
        if (!changes.isEmpty()) {
            mesh.write(peer, changes);
        }
    }

    /// Removes a mapping after catching up with the other peers, as the daemon does.
    private void remove(SimulatedPeer peer, Key key) {
        WarningOracle oracle = new WarningOracle(mesh.peers);
        Consumer<Set<PeerId>> write =
                warned -> {
                    oracle.check(peer, warned);
                    mesh.network.traffic.hit(
                            warned.isEmpty() ? "removal in step" : "removal with a warning");
                    mesh.write(peer, key, Optional.empty());
                };
        mesh.time.after(Barrier.VALID_NANOS + 1, () -> mesh.catchUp(peer, write));
    }

    /// The two sides of a rule: one or two nodes on the left, and host h1 on the right.
    private static Sides sides(Operation operation) {
        String node = operation.name() + "@" + operation.part();
        List<String> left = operation.port() % 2 == 0 ? List.of(node) : List.of(node, "a@mesh");
        return Sides.parse(left, List.of("h1"));
    }

    private PublishedNode registration(Operation operation, FullName node, SimulatedPeer peer) {
        return new PublishedNode(
                node.name(),
                node.host(),
                new NodeAddresses(Optional.empty(), Optional.empty()),
                new EpmdFields(
                        operation.port(),
                        'M',
                        NodeEntry.Protocol.MODERN,
                        Bytes.copyOf(new byte[padding])),
                operation.index(),
                Instant.ofEpochMilli(mesh.wall(peer)),
                node.host().equals("h" + peer.number) ? Set.of() : Set.of(Flag.HOST_VERIFIED));
    }
}
