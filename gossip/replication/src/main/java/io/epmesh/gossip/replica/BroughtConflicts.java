package io.epmesh.gossip.replica;

import io.epmesh.gossip.BroughtWrites;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.Mapping;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.WriterId;
import io.epmesh.gossip.mappings.MappingReplica;
import io.epmesh.gossip.mappings.Writes;
import io.epmesh.gossip.wire.Message.MappingsPull;
import io.epmesh.gossip.wire.Message.VersionVectorEntry;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Makes [BroughtWrites] lose their conflicts, before the other peers see them. Owned by the gossip
/// thread.
///
/// A brought value that has a rival is written again with the earliest possible time. It then loses
/// on every peer by the usual order, and stays visible as a conflict.
final class BroughtConflicts {
    private static final System.Logger LOG = System.getLogger(BroughtConflicts.class.getName());

    private static final long LOSING_TIME = 0;

    /// Nobody waits for the outcome. If the write fails, the next pull repeats it.
    private static final long NO_TICKET = 0;

    private final MappingReplica mappings;
    private final Writes writes;
    private BroughtWrites brought = BroughtWrites.NONE;
    private boolean isCheckDue;

    BroughtConflicts(MappingReplica mappings, Writes writes) {
        this.mappings = mappings;
        this.writes = writes;
    }

    void set(BroughtWrites next) {
        brought = next;
        checkSoon();
    }

    long sinceMillis() {
        return brought.sinceMillis();
    }

    void checkSoon() {
        isCheckDue = !brought.counters().isEmpty();
    }

    /// Whether a pull may be answered now. A peer that lacks the brought writes gets them only when
    /// this peer has all of that peer's writes, and has given way to them. If both have replaced
    /// their keys, the one that did so later gives way.
    boolean mayAnswer(MappingsPull pull) {
        if (pull.broughtMillis() >= brought.sinceMillis() || !lacksBrought(pull)) {
            return true;
        }
        checkSoon();
        Map<WriterId, Long> ours = mappings.now().counters();
        return pull.summaries().stream()
                        .allMatch(it -> it.counter() <= ours.getOrDefault(it.writer(), 0L))
                && changes().findAny().isEmpty();
    }

    private boolean lacksBrought(MappingsPull pull) {
        Map<WriterId, Long> lacking = new HashMap<>(brought.counters());
        for (VersionVectorEntry it : pull.summaries()) {
            lacking.computeIfPresent(it.writer(), (_, ours) -> ours > it.counter() ? ours : null);
        }
        return !lacking.isEmpty();
    }

    /// Submits the writes that are due. It waits for earlier writes, which may be the same ones.
    void resolve() {
        if (!isCheckDue || !writes.isIdle()) {
            return;
        }
        isCheckDue = false;
        List<MappingChange> changes = changes().toList();
        changes.stream()
                .gather(Gatherers.windowFixed(Limits.CHANGES))
                .forEach(some -> writes.submit(new Writes.Request(NO_TICKET, LOSING_TIME, some)));
        if (!changes.isEmpty()) {
            LOG.log(
                    Level.WARNING,
                    "mappings from before the new key that lose to those of its mesh: {0}. See"
                            + " WINS OVER in `epmesh mappings`",
                    changes.size());
        }
    }

    private Stream<MappingChange> changes() {
        return mappings.now().byKey().values().stream()
                .filter(it -> it.candidates().size() > 1 && hasRival(it))
                .flatMap(this::changes);
    }

    private Stream<MappingChange> changes(Mapping mapping) {
        return mapping.candidates().stream()
                .filter(it -> brought.contains(it.dot()) && it.wallMillis() != LOSING_TIME)
                .map(it -> MappingChange.replace(mapping.key(), Set.of(it.dot()), it.value()));
    }

    private boolean hasRival(Mapping mapping) {
        return mapping.candidates().stream()
                .anyMatch(it -> !brought.contains(it.dot()) && it.wallMillis() != LOSING_TIME);
    }
}
