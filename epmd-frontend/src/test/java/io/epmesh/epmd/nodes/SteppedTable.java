package io.epmesh.epmd.nodes;

import io.epmesh.base.system.ListeningSockets.Listener;
import io.epmesh.epmd.nodes.NodeRecord.Naming;
import io.epmesh.epmd.nodes.NodeRecord.RegistrationState;
import io.epmesh.epmd.protocol.EpmdRequest.Alive2;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// A table of nodes with a manual clock, whose probes a test answers.
public final class SteppedTable {
    static final long SECONDS = 1_800_000_000;
    static final String HERE = "127.0.0.1";

    public final NodeTable table;
    final Deque<NodeEffect.ReadSockets> socketReads = new ArrayDeque<>();
    final Deque<NodeEffect.Dial> dials = new ArrayDeque<>();
    boolean mayProbe = true;
    Instant wall = Instant.ofEpochSecond(SECONDS);
    private long nanos;

    public SteppedTable() {
        this(10_000, 1_000, 0);
    }

    SteppedTable(int capacity, int perSource, long floor) {
        table = new NodeTable(capacity, perSource, NodeTimes.GRACE, floor, _ -> mayProbe);
    }

    void step(NodeEvent event) {
        perform(table.step(event, new Now(nanos, wall)));
    }

    void pass(Duration time) {
        nanos += time.toNanos();
        wall = wall.plus(time);
        perform(table.tick(new Now(nanos, wall)));
    }

    private void perform(List<NodeEffect> effects) {
        for (NodeEffect effect : effects) {
            switch (effect) {
                case NodeEffect.Grant(var holder, var node) -> holder.granted(node.registration());
                case NodeEffect.Refuse(var holder, var reason) -> holder.refused(reason);
                case NodeEffect.Dismiss(var holder) -> holder.stopped();
                case NodeEffect.ReadSockets request -> socketReads.add(request);
                case NodeEffect.Dial dial -> dials.add(dial);
                case NodeEffect.Put _,
                        NodeEffect.Remove _,
                        NodeEffect.Log _,
                        NodeEffect.Inspect _,
                        NodeEffect.CheckConnection _ -> {}
            }
        }
    }

    RecordingOwner claim(String name, PortInfo info, String source, RecordingOwner holder) {
        step(
                new NodeEvent.Claimed(
                        new Claim(
                                new Alive2(new NodeName(name), info),
                                InetAddress.ofLiteral(source),
                                !source.equals(HERE),
                                holder)));
        return holder;
    }

    RecordingOwner claim(String name, int port, String source) {
        return claim(name, PortInfo.ofErlangNode(port), source, new RecordingOwner());
    }

    public Registration register(String name) {
        return claim(name, 1, HERE).granted.getFirst();
    }

    public void release(Registration node) {
        step(new NodeEvent.Left(node.name(), table.holder(node.name()).orElseThrow()));
    }

    /// The record of a node `NAME@h` from before a restart of the peer, with port 1, the verified
    /// creation 77, and no known socket.
    static NodeRecord earlier(String name, String source) {
        Registration old =
                new Registration(
                        0,
                        new NodeName(name),
                        PortInfo.ofErlangNode(1),
                        80,
                        Instant.EPOCH,
                        InetAddress.ofLiteral(source));
        return new NodeRecord(
                old,
                !source.equals(HERE),
                RegistrationState.UNDECIDED,
                Naming.NAMED,
                NodeIdentity.verified("h", 77),
                OptionalLong.empty(),
                Optional.empty());
    }

    /// @param listeners the sockets at the node's port; pass none to simulate that they cannot be
    ///   seen
    void recover(NodeRecord node, Listener... listeners) {
        step(new NodeEvent.Recovered(node, seen(listeners)));
    }

    /// Answers the oldest pending [NodeEffect.ReadSockets] with these sockets.
    void see(Listener... listeners) {
        NodeEffect.ReadSockets request = socketReads.remove();
        step(new NodeEvent.SocketsRead(request.node().name(), request.probe(), seen(listeners)));
    }

    private static Optional<List<Listener>> seen(Listener... listeners) {
        return Optional.of(List.of(listeners)).filter(it -> !it.isEmpty());
    }

    /// Answers the oldest pending [NodeEffect.Dial].
    void reply(ProbeReply reply) {
        NodeEffect.Dial dial = dials.remove();
        step(new NodeEvent.Replied(dial.node().name(), dial.probe(), reply));
    }
}
