package io.epmesh.simulator;

import io.epmesh.addon.relay.rules.KnownRules;
import io.epmesh.addon.relay.rules.RulePlanner;
import io.epmesh.addon.relay.rules.RuleTable;
import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Dot;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Mapping;
import io.epmesh.gossip.Mapping.Candidate;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.WriterId;
import io.epmesh.gossip.entries.Publication;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.wire.MappingWrite;
import io.epmesh.gossip.wire.MappingWrite.Put;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.table.NameTable;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;

/// Checks after each step that the snapshots of one incarnation of a peer match the writes that it
/// has received. The expected result is derived from the log of all writes, not from replica state.
final class Observer {
    private static final Comparator<Put> WINNER_FIRST =
            Comparator.comparingLong(Put::wallMillis).thenComparing(Put::dot).reversed();

    /// After this many publications the table of names is compared with one built from scratch.
    private static final int TABLE_EVERY = 32;

    private final Object name;
    private final WriteOracle writes;
    private final OwnerOracle owners;
    private Mappings known = Mappings.EMPTY;
    private Map<WriterId, Long> counters = Map.of();

    /// By key, the known puts that no known write supersedes.
    private final Map<Key, Set<Put>> livePuts = new HashMap<>();

    private final Set<Dot> superseded = new HashSet<>();
    private final Set<Key> touched = new HashSet<>();
    private final Supplier<KnownRules.Time> clock;
    private final KnownRules rules = new KnownRules();
    private Snapshot shown;
    private NameTable table;
    private final boolean isWatched;
    private int published;

    /// @param clock the peer's clocks
    Observer(
            Object name,
            PeerId self,
            WriteOracle writes,
            OwnerOracle owners,
            Supplier<KnownRules.Time> clock,
            boolean isWatched) {
        this.clock = clock;
        this.isWatched = isWatched;
        this.name = name;
        this.writes = writes;
        this.owners = owners;
        this.shown = new Snapshot(self, HashTreePMap.empty(), HashTreePMap.empty());
        this.table = NameTable.empty(self);
    }

    Snapshot shown() {
        return shown;
    }

    NameTable table() {
        return table;
    }

    /// The cuts in effect.
    RuleTable rules() {
        return rules.table(clock.get());
    }

    RulePlanner planner(String host) {
        return new RulePlanner(rules, rules(), table, host);
    }

    /// The changes that a sweep by this peer would make.
    List<MappingChange> staleRules() {
        return rules.stale(clock.get());
    }

    void published(Publication publication) {
        Snapshot before = shown;
        shown = publication.snapshot();
        if (!isWatched) {
            return;
        }
        Changes changes = publication.changes();
        Set<PeerId> changed = new HashSet<>(changes.owners());
        changed.addAll(changes.entries().keySet());
        for (PeerId owner : changed) {
            OwnerView view = shown.owners().get(owner);
            if (view != null) { // null if the peer has dropped this owner
                compare(before.owners().get(owner), view);
            }
        }
        touched.addAll(changes.mappings());
        rules.update(shown, changes.mappings(), clock.get());
        table = table.next(shown, changes, Set.of());
        if (++published % TABLE_EVERY == 0) {
            checkTable();
        }
    }

    /// Called after each step.
    void checkMappings(Mappings now) {
        if (now != known) {
            learn(now.counters());
            known = now;
        }
        for (Key key : touched) {
            check(key);
        }
        touched.clear();
    }

    void checkTable() {
        Changes all = new Changes(Map.of(), shown.owners().keySet(), shown.mappings().keySet());
        NameTable rebuilt = NameTable.empty(shown.self()).next(shown, all, Set.of());
        if (!rebuilt.entries().equals(table.entries())
                || !rebuilt.entriesHere().equals(table.entriesHere())) {
            throw new Violation(
                    Invariant.LOOKUPS_PURE,
                    "names at %s differ from a rebuilt table: extra %s, missing %s;"
                            + " of its own host: extra %s, missing %s",
                    name,
                    less(table.entries(), rebuilt.entries()),
                    less(rebuilt.entries(), table.entries()),
                    less(table.entriesHere(), rebuilt.entriesHere()),
                    less(rebuilt.entriesHere(), table.entriesHere()));
        }
    }

    private static List<NodeEntry> less(List<NodeEntry> all, List<NodeEntry> others) {
        return all.stream().filter(entry -> !others.contains(entry)).toList();
    }

    private void compare(@Nullable OwnerView before, OwnerView now) {
        boolean wasLiving = before != null && before.phase() == Phase.LIVING;
        if (before != null
                && (now.stateVersion().compareTo(before.stateVersion()) < 0
                        || (!now.id().equals(shown.self())
                                && now.heartbeat().compareTo(before.heartbeat()) < 0))) {
            throw new Violation(
                    Invariant.MONOTONIC,
                    "%s shows %s at %s, %s, but showed %s, %s before",
                    name,
                    now.id(),
                    now.stateVersion(),
                    now.heartbeat(),
                    before.stateVersion(),
                    before.heartbeat());
        }
        if (now.id().equals(shown.self())) {
            owners.published(now);
            return;
        }
        owners.checkEntries(now, name);
        if (!wasLiving && now.phase() == Phase.LIVING) {
            owners.checkRevived(now, name);
        }
    }

    private void learn(Map<WriterId, Long> now) {
        counters.forEach((writer, counter) -> {
            if (now.getOrDefault(writer, 0L) < counter) {
                throw new Violation(
                        Invariant.MONOTONIC,
                        "%s knows %d writes of %s, but knew %d before",
                        name,
                        now.getOrDefault(writer, 0L),
                        writer,
                        counter);
            }
        });
        now.forEach((writer, counter) -> {
            for (long i = counters.getOrDefault(writer, 0L) + 1; i <= counter; i++) {
                learn(writes.sent(new Dot(writer, i)));
            }
        });
        counters = now;
    }

    private void learn(MappingWrite write) {
        touched.add(write.key());
        superseded.addAll(write.superseded());
        Set<Put> puts = livePuts.computeIfAbsent(write.key(), _ -> new HashSet<>());
        puts.removeIf(put -> superseded.contains(put.dot()));
        if (write instanceof Put put && !superseded.contains(put.dot())) {
            puts.add(put);
        }
    }

    private void check(Key key) {
        List<Candidate> expected =
                livePuts.getOrDefault(key, Set.of()).stream()
                        .sorted(WINNER_FIRST)
                        .map(put -> new Candidate(put.dot(), put.wallMillis(), put.value()))
                        .toList();
        Mapping mapping = shown.mappings().get(key);
        List<Candidate> candidates = mapping == null ? List.of() : mapping.candidates();
        if (!candidates.equals(expected)) {
            throw new Violation(
                    Invariant.MAPPINGS_EXACT,
                    "%s shows %s (expected: %s)",
                    name,
                    candidates,
                    expected);
        }
    }
}
