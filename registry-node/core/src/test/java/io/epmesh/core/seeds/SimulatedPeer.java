package io.epmesh.core.seeds;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.ListeningSockets.Listener;
import io.epmesh.core.adoption.SavedNode;
import io.epmesh.epmd.nodes.Claim;
import io.epmesh.epmd.nodes.FirstProbe;
import io.epmesh.epmd.nodes.NodeEffect;
import io.epmesh.epmd.nodes.NodeEvent;
import io.epmesh.epmd.nodes.NodeRecord;
import io.epmesh.epmd.nodes.NodeRecord.RegistrationState;
import io.epmesh.epmd.nodes.NodeTable;
import io.epmesh.epmd.nodes.NodeTimes;
import io.epmesh.epmd.nodes.Now;
import io.epmesh.epmd.nodes.ProbeReply;
import io.epmesh.epmd.protocol.NodeName;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/// A simulated peer from its start until it is killed. Runs the real [NodeTable], and performs its
/// effects in virtual time.
final class SimulatedPeer {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long HANDSHAKE_MILLIS = 2_000;

    record Saved(SavedNode node, Optional<Life> owner) {}

    final NodeTable table;
    private final VirtualTime time;
    private final List<Life> lives;
    private final Map<NodeName, Saved> disk;
    private final NodeTableInvariants invariants;
    private final Consumer<Object> trace;
    private final Map<NodeName, Optional<Saved>> unsaved = new HashMap<>();
    private final Deque<Runnable> inbox = new ArrayDeque<>();
    private boolean isKilled;
    private long timerAt = Now.NEVER;
    long stalledUntil;

    SimulatedPeer(
            VirtualTime time,
            List<Life> lives,
            Map<NodeName, Saved> disk,
            NodeTableInvariants invariants,
            Consumer<Object> trace) {
        this.time = time;
        this.lives = lives;
        this.disk = disk;
        this.invariants = invariants;
        this.trace = trace;
        this.stalledUntil = time.now;
        long floor =
                LongStream.concat(
                                lives.stream().mapToLong(it -> it.creation),
                                disk.values().stream().mapToLong(it -> it.node().creation()))
                        .max()
                        .orElse(0);
        this.table = new NodeTable(100, 100, NodeTimes.GRACE, floor, _ -> true);
        for (Saved each : disk.values()) {
            NodeRecord node = each.node().undecided(!each.node().source().isLoopbackAddress());
            step(new NodeEvent.Recovered(node, listeners(node)));
        }
    }

    void kill() {
        isKilled = true;
        invariants.killed(disk, unsaved.keySet());
    }

    void stall(long millis) {
        stalledUntil = Math.max(stalledUntil, time.now + millis);
        time.after(millis, this::work);
    }

    void post(NodeEvent event) {
        post(() -> step(event));
    }

    private void post(Runnable task) {
        inbox.add(task);
        time.after(0, this::work);
    }

    private void work() {
        while (!isKilled && time.now >= stalledUntil && !inbox.isEmpty()) {
            inbox.remove().run();
        }
    }

    /// Passes an event to the table. Like the real `Registry`, it first discards the registration
    /// requests of disconnected clients, so that they cannot take over a record that no connection
    /// holds.
    private void step(NodeEvent event) {
        if (table.node(event.name())
                .filter(it -> it.state() != RegistrationState.HELD)
                .isPresent()) {
            if (event instanceof NodeEvent.Claimed(Claim claim) && claim.holder().hasHungUp()) {
                return;
            }
            table.underReview(event.name()).stream()
                    .filter(it -> it.holder().hasHungUp())
                    .forEach(it ->
                            perform(table.step(new NodeEvent.Left(it.name(), it.holder()), now())));
        }
        trace.accept(event);
        perform(table.step(event, now()));
    }

    private Now now() {
        return new Now(time.now * NANOS_PER_MILLI, time.wall());
    }

    private void perform(List<NodeEffect> effects) {
        if (!table.keepsInvariants()) {
            throw new AssertionError("a slot breaks its invariants after " + effects);
        }
        effects.forEach(trace);
        effects.forEach(this::perform);
        if (table.nextDeadline() != timerAt) {
            timerAt = table.nextDeadline();
            time.after(
                    Math.ceilDiv(timerAt, NANOS_PER_MILLI) - time.now,
                    () -> post(() -> perform(table.tick(now()))));
        }
    }

    private void perform(NodeEffect effect) {
        switch (effect) {
            case NodeEffect.Grant(var holder, var node) -> {
                invariants.granted((Link) holder, node, time.wall());
                holder.granted(node.registration());
                save(node);
            }
            case NodeEffect.Refuse(var holder, var reason) -> {
                refused((Link) holder);
                holder.refused(reason);
            }
            case NodeEffect.Dismiss(var holder) -> holder.stopped();
            case NodeEffect.Put(var node) -> {
                invariants.shown(node);
                save(node);
            }
            case NodeEffect.Remove(var node) -> {
                invariants.removed(node);
                write(node.name(), Optional.empty());
            }
            case NodeEffect.Log _ -> {}
            case NodeEffect.CheckConnection(var name, var holder, var claimant) ->
                    time.soon(() -> {
                        if (holder.hasHungUp()) {
                            post(new NodeEvent.Left(name, holder));
                        }
                        post(new NodeEvent.StillHeld(name, holder, claimant));
                    });
            case NodeEffect.Inspect(var node) -> time.soon(() -> inspect(node));
            case NodeEffect.ReadSockets(var node, long probeId) -> {
                invariants.asking(node, false);
                time.soon(() ->
                        answer(
                                node,
                                new NodeEvent.SocketsRead(node.name(), probeId, listeners(node)),
                                Optional.empty()));
            }
            case NodeEffect.Dial dial -> {
                invariants.asking(dial.node(), dial.asksName());
                Optional<Life> meant = invariants.owner(dial.node().name());
                time.soon(() -> dial(dial, meant));
            }
        }
    }

    private void refused(Link link) {
        invariants.refused(link, table.node(link.life.name).orElseThrow());
    }

    private void inspect(NodeRecord node) {
        FirstProbe when = time.pick(List.of(FirstProbe.values()));
        post(
                new NodeEvent.Inspected(
                        node.name(),
                        node.registration().id(),
                        listeners(node).orElse(List.of()),
                        when));
    }

    private void dial(NodeEffect.Dial dial, Optional<Life> meant) {
        NodeRecord node = dial.node();
        Optional<Life> there = listening(node);
        time.after(
                there.filter(Life::isSilent).isPresent() ? HANDSHAKE_MILLIS : 0,
                () -> {
                    ProbeReply nobody =
                            node.isInOtherNamespace() && time.oneIn(2)
                                    ? ProbeReply.Unnamed.UNREACHABLE
                                    : ProbeReply.Unnamed.CLOSED;
                    ProbeReply reply = there.map(it -> it.reply(dial.asksName())).orElse(nobody);
                    answer(
                            node,
                            new NodeEvent.Replied(node.name(), dial.probe(), reply),
                            meant.filter(_ -> reply == ProbeReply.Unnamed.DECLINED));
                });
    }

    private void answer(NodeRecord node, NodeEvent result, Optional<Life> declining) {
        time.soon(() ->
                post(() -> {
                    invariants.answered(node);
                    declining.ifPresent(invariants::declined);
                    step(result);
                }));
    }

    private Optional<Life> listening(NodeRecord node) {
        return lives.stream().filter(it -> it.isAlive() && it.isAt(node)).findFirst();
    }

    private Optional<List<Listener>> listeners(NodeRecord node) {
        return node.isInOtherNamespace()
                ? Optional.empty()
                : Optional.of(
                        listening(node)
                                .map(it -> new Listener(Addresses.ANY_V4, it.number))
                                .stream()
                                .toList());
    }

    /// Saves a node's record. Like the real `Recorder`, it adds the inode of a new node's socket.
    private void save(NodeRecord node) {
        Optional<Life> owner = invariants.owner(node.name());
        Optional<Link> holder =
                table.holder(node.name())
                        .map(Link.class::cast)
                        .filter(_ -> !node.isInOtherNamespace());
        OptionalLong socket =
                holder.map(it -> OptionalLong.of(it.life.number)).orElse(node.socket());
        NodeRecord proven =
                new NodeRecord(
                        node.registration(),
                        node.isInOtherNamespace(),
                        node.state(),
                        node.naming(),
                        node.identity(),
                        socket,
                        node.boundTo());
        write(node.name(), Optional.of(new Saved(SavedNode.of(proven), owner)));
    }

    private void write(NodeName name, Optional<Saved> saved) {
        unsaved.put(name, saved);
        time.soon(() -> {
            if (!isKilled && unsaved.remove(name, saved)) {
                saved.ifPresentOrElse(it -> disk.put(name, it), () -> disk.remove(name));
            }
        });
    }
}
