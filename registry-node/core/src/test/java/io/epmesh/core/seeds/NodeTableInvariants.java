package io.epmesh.core.seeds;

import io.epmesh.epmd.nodes.NodeRecord;
import io.epmesh.epmd.nodes.NodeRecord.Naming;
import io.epmesh.epmd.nodes.NodeTable;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.Registration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Checks the guarantees of the [NodeTable] by comparing its effects with the true state of the
/// simulated nodes.
final class NodeTableInvariants {
    /// The state that the peer must preserve for a node whose registration it has granted.
    private static final class ExpectedRegistration {
        final Life life;
        NodeRecord last;

        /// Whether the node started after the peer's latest restart.
        boolean isNew;

        boolean isOfThisIncarnation = true;
        boolean hasDeclined;

        ExpectedRegistration(Life life, NodeRecord last) {
            this.life = life;
            this.last = last;
            this.isNew = life.creation == 0;
        }

        /// Whether the node has inherited the record of an earlier node at the same container
        /// address.
        boolean hasInheritedRecord() {
            return last.registration().since().isBefore(life.start);
        }
    }

    private final List<Life> lives;
    private final Map<NodeName, ExpectedRegistration> expected = new HashMap<>();
    private final Set<Long> beingAsked = new HashSet<>();

    NodeTableInvariants(List<Life> lives) {
        this.lives = lives;
    }

    static void check(boolean holds, String promise, Object subject) {
        if (!holds) {
            throw new AssertionError(promise + ": " + subject);
        }
    }

    private Optional<ExpectedRegistration> living(NodeName name) {
        return Optional.ofNullable(expected.get(name)).filter(it -> it.life.isAlive());
    }

    Optional<Life> owner(NodeName name) {
        return living(name).map(it -> it.life);
    }

    void granted(Link link, NodeRecord node, Instant now) {
        Life life = link.life;
        if (life.creation == 0) {
            life.start = now;
        }
        check(owner(life.name).orElse(life).equals(life), "a name has two holders", life);
        if (owner(life.name).isEmpty() && !link.hasHungUp()) {
            expected.put(life.name, new ExpectedRegistration(life, node));
        }
        shown(node);
    }

    void imported(Life life, NodeRecord node) {
        ExpectedRegistration fresh = new ExpectedRegistration(life, node);
        fresh.isOfThisIncarnation = false;
        expected.put(life.name, fresh);
    }

    void shown(NodeRecord node) {
        living(node.name()).ifPresent(it -> shown(node, it));
    }

    private static void shown(NodeRecord node, ExpectedRegistration to) {
        Life life = to.life;
        Registration before = to.last.registration();
        if (!to.hasInheritedRecord()) {
            check(
                    node.registration().since().equals(before.since()),
                    "a living node lost its age",
                    life);
            check(
                    !to.isOfThisIncarnation || node.registration().id() == before.id(),
                    "a living node lost its id",
                    life);
            check(
                    !to.last.identity().isVerified() || node.identity().equals(to.last.identity()),
                    "a living node lost its proof",
                    life);
            check(
                    node.naming() != Naming.DECLINED || life.hasAllowList,
                    "a node got another's refusal",
                    life);
        }
        to.last = node;
        to.isOfThisIncarnation = true;
        boolean canBeToldApart =
                !life.isInOtherNamespace() || (to.isNew && node.naming() == Naming.NAMED);
        check(!canBeToldApart || !to.hasInheritedRecord(), "a node got another's age", life);
        check(
                !canBeToldApart
                        || !node.identity().isVerified()
                        || life.creation == 0
                        || node.identity().creation() == life.creation,
                "a node got another's creation",
                life);
    }

    void removed(NodeRecord node) {
        check(owner(node.name()).isEmpty(), "a living node lost its name", node.name());
    }

    /// Checks that a refused registration was blocked by another node that was alive when the
    /// request was made.
    void refused(Link link, NodeRecord obstacle) {
        // Until it has registered, another node at a container's address looks like the old one.
        boolean hasReason =
                lives.stream()
                        .filter(it -> !it.equals(link.life) && it.endedAt >= link.openedAt)
                        .anyMatch(it ->
                                it.isAt(obstacle)
                                        && (it.name.equals(obstacle.name())
                                                || (it.isInOtherNamespace()
                                                        && !it.isRegistered())));
        check(hasReason || link.hasHungUp(), "a node is blocked by no living one", link);
    }

    void asking(NodeRecord node, boolean asksName) {
        check(beingAsked.add(node.registration().id()), "two questions are open", node.name());
        check(
                !asksName || living(node.name()).filter(it -> it.hasDeclined).isEmpty(),
                "a node that has declined is asked again",
                node.name());
    }

    void answered(NodeRecord node) {
        beingAsked.remove(node.registration().id());
    }

    void declined(Life life) {
        living(life.name).filter(it -> it.life.equals(life)).ifPresent(it -> it.hasDeclined = true);
    }

    /// Lowers the expectations after the peer is killed. Registrations are granted before they are
    /// saved, so only the saved ones must survive.
    void killed(Map<NodeName, SimulatedPeer.Saved> disk, Set<NodeName> unsaved) {
        beingAsked.clear();
        expected.values()
                .removeIf(it -> {
                    SimulatedPeer.Saved saved = disk.get(it.life.name);
                    if (saved == null || !saved.owner().equals(Optional.of(it.life))) {
                        return true;
                    }
                    if (unsaved.contains(it.life.name)) {
                        it.last = saved.node().undecided(it.life.isInOtherNamespace());
                        it.hasDeclined &= saved.node().declined();
                    }
                    it.isNew = false;
                    it.isOfThisIncarnation = false;
                    return false;
                });
    }

    /// After all faults have ended, exactly the names of living nodes are held.
    void atRest(NodeTable table, NodeName name) {
        boolean isAlive = lives.stream().anyMatch(it -> it.name.equals(name) && it.isAlive());
        check(
                table.node(name).isPresent() == isAlive
                        && table.holder(name).isPresent() == isAlive,
                "the table does not settle",
                name);
        check(
                table.node(name).filter(NodeRecord::isPending).isEmpty(),
                "a node is never asked",
                name);
    }
}
