package io.epmesh.epmd.nodes;

import io.epmesh.epmd.protocol.NodeName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The slots of a [NodeTable] by name and by deadline, and the effects of the current step.
final class Slots {
    /// The latest registration comes first.
    private final LinkedHashMap<NodeName, Slot> byName = new LinkedHashMap<>();

    private final TreeSet<Slot> byDeadline =
            new TreeSet<>((a, b) ->
                    a.wakeAt() != b.wakeAt()
                            ? Long.compare(a.wakeAt(), b.wakeAt())
                            : a.node().name().value().compareTo(b.node().name().value()));

    private final int capacity;
    private final SourceQuotas quotas;
    private List<NodeEffect> effects = new ArrayList<>();
    private long lastId;
    private long changes;

    Slots(int capacity, int perSource) {
        this.capacity = capacity;
        this.quotas = new SourceQuotas(Math.max(1, capacity / 2), perSource);
    }

    @Nullable Slot get(NodeName name) {
        return byName.get(name);
    }

    Stream<NodeRecord> nodes() {
        return byName.values().stream().map(it -> it.node());
    }

    boolean keepInvariants() {
        return byName.values().stream().allMatch(Slot::keepsInvariants);
    }

    long nextId() {
        return ++lastId;
    }

    long changes() {
        return changes;
    }

    /// The refusal for a claim that would exceed a limit on registrations; empty if there is room.
    Optional<Refusal> checkLimits(Claim claim) {
        if (byName.size() >= capacity) {
            return Optional.of(Refusal.FULL);
        }
        return claim.isInOtherNamespace() && !quotas.hasRoom(claim.source())
                ? Optional.of(Refusal.OVER_SHARE)
                : Optional.empty();
    }

    void add(Slot slot) {
        if (slot.node().isInOtherNamespace()) {
            quotas.take(slot.node().registration().source());
        }
        moveToFront(slot);
    }

    void moveToFront(Slot slot) {
        byName.putFirst(slot.node().name(), slot);
        changes++;
    }

    void update(Slot slot, NodeRecord node) {
        if (node.isListed() != slot.node().isListed()) {
            changes++;
        }
        slot.revise(node);
        emit(new NodeEffect.Put(node));
    }

    void remove(Slot slot) {
        byName.remove(slot.node().name());
        byDeadline.remove(slot);
        changes++;
        if (slot.node().isInOtherNamespace()) {
            quotas.giveBack(slot.node().registration().source());
        }
        emit(new NodeEffect.Remove(slot.node()));
    }

    void schedule(Slot slot) {
        byDeadline.remove(slot);
        slot.reschedule();
        if (slot.wakeAt() != Now.NEVER) {
            byDeadline.add(slot);
        }
    }

    long nextDeadline() {
        return byDeadline.isEmpty() ? Now.NEVER : byDeadline.first().wakeAt();
    }

    Slot earliest() {
        return byDeadline.first();
    }

    void emit(NodeEffect effect) {
        effects.add(effect);
    }

    List<NodeEffect> takeEffects() {
        List<NodeEffect> taken = effects;
        effects = new ArrayList<>();
        return taken;
    }
}
