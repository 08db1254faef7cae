package io.epmesh.epmd.nodes;

import io.epmesh.base.system.ListeningSockets.Listener;
import io.epmesh.epmd.nodes.NodeRecord.Naming;
import io.epmesh.epmd.nodes.Question.Purpose;
import io.epmesh.epmd.protocol.Registration;
import java.net.InetAddress;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The rules for asking nodes: when a [Question] begins, and what its replies teach. A method that
/// ends a check returns it, so that [Claims] can decide about the name.
final class Questions {
    /// Further connections wait, unless a claim depends on them.
    static final int MAX_DIALS = 64;

    private final Slots slots;
    private final Predicate<Registration> mayAsk;
    private final LinkedHashSet<Slot> queue = new LinkedHashSet<>();
    private int dials;
    private long lastNumber;

    Questions(Slots slots, Predicate<Registration> mayAsk) {
        this.slots = slots;
        this.mayAsk = mayAsk;
    }

    /// Plans the first question to a node that appears or gets a new holder, unless its name is
    /// settled. The caller publishes the record.
    void plan(Slot slot, Now now) {
        Naming naming = slot.node.naming();
        if (naming == Naming.NAMED || naming == Naming.DECLINED) {
            slot.askAt = Now.NEVER;
        } else if (!mayAsk.test(slot.node.registration())) {
            slot.node = slot.node.with(Naming.UNANSWERED);
        } else if (naming != Naming.BEING_ASKED) {
            slot.node = slot.node.with(Naming.UNASKED);
            slot.askAt = now.plus(NodeTimes.BOOT);
            slot.retries = 0;
        }
    }

    void inspected(Slot slot, Event.Inspected result, Now now) {
        NodeRecord node = slot.node;
        List<Listener> listeners = result.listeners();
        List<InetAddress> bound =
                listeners.stream()
                        .map(Listener::address)
                        .filter(it -> !it.isAnyLocalAddress())
                        .toList();
        if (listeners.size() == 1) {
            if (slot.isHeld() && node.socket().isEmpty()) {
                node = node.withSocket(OptionalLong.of(listeners.getFirst().inode()));
            }
            slots.update(slot, bound.isEmpty() ? node : node.at(bound.getFirst()));
        } else if (!bound.stream().allMatch(node.registration().source()::equals)
                && node.boundTo().isEmpty()
                && node.naming() == Naming.NAMED
                && mayAsk.test(node.registration())) {
            slot.askAt = now.plus(NodeTimes.BOOT);
        }
        slot.firstQuestion = result.when();
        if (result.when() == FirstQuestion.AT_ONCE) {
            hurry(slot, now);
        } else if (slot.isMissed) {
            missed(slot, now);
        }
    }

    void missed(Slot slot, Now now) {
        slot.isMissed = true;
        if (slot.firstQuestion == FirstQuestion.ON_DEMAND) {
            hurry(slot, now);
        }
    }

    void hurry(Slot slot, Now now) {
        if (slot.node.naming() == Naming.UNASKED) {
            slot.askAt = now.nanos();
        }
    }

    void beginIfDue(Slot slot, Now now) {
        boolean isContested = !slot.isHeld() && slot.rivals.hasUnheard();
        if (isContested) {
            cancelQueued(slot);
        }
        if (slot.question != null) {
            return;
        }
        if (isContested || slot.checkAt <= now.nanos()) {
            while (slot.rivals.hasUnheard()) {
                var _ = slot.rivals.hearNext();
            }
            slots.emit(new Effect.Look(slot.node, open(slot, Purpose.CHECK, now)));
        } else if (slot.node.isListed() && slot.askAt <= now.nanos()) {
            if (slot.node.naming() == Naming.UNASKED) {
                slots.update(slot, slot.node.with(Naming.BEING_ASKED));
            }
            slots.emit(new Effect.Look(slot.node, open(slot, Purpose.NAME, now)));
        }
    }

    /// {@return the number of the new question}
    long open(Slot slot, Purpose purpose, Now now) {
        slot.question = new Question(++lastNumber, purpose, now.nanos());
        return lastNumber;
    }

    /// Forgets a question that has not reached its node.
    void cancelQueued(Slot slot) {
        if (queue.remove(slot)) {
            slot.question = null;
        }
    }

    Optional<Question> looked(Slot slot, long number, Optional<List<Listener>> listeners) {
        Question question = current(slot, number);
        if (question == null) {
            return Optional.empty();
        }
        if (question.purpose == Purpose.CHECK ? slot.isHeld() : slot.askAt == Now.NEVER) {
            slot.question = null; // a new holder has made it needless
            return Optional.empty();
        }
        question.aim(slot.node, listeners);
        Optional<Finding> found =
                question.purpose == Purpose.CHECK
                        ? bySockets(slot.node, question, listeners)
                        : Optional.empty();
        if (found.isPresent()) {
            question.findings.add(found.get());
            slot.question = null;
            return Optional.of(question);
        }
        if (dials < MAX_DIALS || (!slot.isHeld() && !slot.rivals.heard().isEmpty())) {
            dial(slot, question);
        } else {
            queue.add(slot);
        }
        return Optional.empty();
    }

    /// Null if the question was meant for an earlier node of this name.
    private static @Nullable Question current(Slot slot, long number) {
        return slot.question != null && slot.question.number == number ? slot.question : null;
    }

    /// Empty if a connection can tell more.
    private Optional<Finding> bySockets(
            NodeRecord node, Question check, Optional<List<Listener>> listeners) {
        boolean mayDial = mayAsk.test(node.registration()) && node.canReturn();
        if (check.addresses.isEmpty()) {
            return Optional.of(Finding.GONE);
        }
        if (node.socket().isEmpty()) {
            return mayDial
                    ? Optional.empty()
                    : Optional.of(node.canReturn() ? Finding.UNKNOWN : Finding.GONE);
        }
        long inode = node.socket().getAsLong();
        if (listeners.orElse(List.of()).stream().anyMatch(it -> it.inode() == inode)) {
            return Optional.of(Finding.PROVEN);
        }
        // The recorded socket may have been a proxy's, so the node can still prove itself.
        check.hasLostSocket = listeners.isPresent();
        return mayDial && node.naming() == Naming.NAMED
                ? Optional.empty()
                : Optional.of(Finding.UNCHECKED);
    }

    private void dial(Slot slot, Question question) {
        dials++;
        boolean asksName = slot.node.naming() != Naming.DECLINED;
        slots.emit(
                new Effect.Dial(
                        slot.node, question.number, question.addresses.getFirst(), asksName));
    }

    /// A connection has ended, whether or not its node is still there.
    void dialEnded() {
        dials--;
        if (dials < MAX_DIALS && !queue.isEmpty()) {
            Slot next = queue.removeFirst();
            dial(next, Objects.requireNonNull(next.question));
        }
    }

    Optional<Question> replied(Slot slot, long number, Reply reply, Now now) {
        Question question = current(slot, number);
        if (question == null) {
            return Optional.empty();
        }
        InetAddress address = question.addresses.removeFirst();
        boolean isCheck = question.purpose == Purpose.CHECK;
        boolean isOvertaken = isCheck && slot.isHeld();
        question.isDeclined |= reply == Reply.Unnamed.DECLINED;
        question.findings.add(Finding.of(reply, slot.node));
        boolean hasReached = reply != Reply.Unnamed.CLOSED && reply != Reply.Unnamed.UNREACHABLE;
        if (reply instanceof Reply.Named named && isOwn(slot, question, named)) {
            named(slot, question, named, address);
        } else if (!isOvertaken
                && !question.addresses.isEmpty()
                && (question.isShared || !hasReached)) {
            dial(slot, question);
            return Optional.empty();
        } else if (question.isDeclined) {
            slot.askAt = Now.NEVER;
            slots.update(slot, slot.node.with(Naming.DECLINED));
        } else if (!isCheck) {
            unanswered(slot, now);
        } else if (reply == Reply.Unnamed.CLOSED && slot.doubtedSince != null) {
            slot.node = successor(slot, slot.doubtedSince);
            plan(slot, now);
            slots.update(slot, slot.node);
        }
        slot.question = null;
        return isCheck && !isOvertaken ? Optional.of(question) : Optional.empty();
    }

    private static boolean isOwn(Slot slot, Question question, Reply.Named reply) {
        return switch (question.purpose) {
            // If a claim has overtaken the check, the reply may be its predecessor's.
            case CHECK ->
                    question.finding() == Finding.PROVEN
                            && (!slot.isHeld() || hasStarted(slot.node, reply));
            case NAME -> reply.name().equals(slot.node.name().withoutHost().value());
        };
    }

    /// A node that starts takes the creation that we give it. One that returns keeps its own.
    private static boolean hasStarted(NodeRecord node, Reply.Named reply) {
        return reply.creation().equals(OptionalLong.of(node.registration().creation()));
    }

    private void named(Slot slot, Question question, Reply.Named reply, InetAddress address) {
        NodeRecord node = slot.node;
        Identity known = node.identity();
        long creation = reply.creation().orElse(known.creation());
        boolean isNew =
                hasStarted(node, reply) || (known.isVerified() && creation != known.creation());
        if (isNew && slot.doubtedSince != null) {
            node = successor(slot, slot.doubtedSince);
        }
        if (question.hasLostSocket) {
            node = node.withSocket(OptionalLong.empty());
        }
        if (!address.equals(node.registration().source())) {
            node = node.at(address);
        }
        slot.doubtedSince = null;
        slot.askAt = Now.NEVER;
        Identity identity =
                new Identity(Optional.of(reply.host()), creation, reply.creation().isPresent());
        node = node.with(identity).with(Naming.NAMED);
        if (!node.equals(slot.node)) {
            slots.update(slot, node);
        }
    }

    /// Ends a doubt: the holder is another node, and gets its own id and age.
    private NodeRecord successor(Slot slot, Instant since) {
        slot.doubtedSince = null;
        Registration own = slot.node.registration().asNode(slots.nextId(), since);
        return slot.node.with(own).with(Identity.of(own)).with(Naming.UNASKED);
    }

    private void unanswered(Slot slot, Now now) {
        boolean triesAgain =
                slot.node.naming() != Naming.NAMED && slot.retries < NodeTimes.RETRIES.size();
        slot.askAt = triesAgain ? now.plus(NodeTimes.RETRIES.get(slot.retries++)) : Now.NEVER;
        if (slot.node.isPending()) {
            slots.update(slot, slot.node.with(Naming.UNANSWERED));
        }
    }
}
