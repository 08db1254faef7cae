package io.epmesh.names.watch;

import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.table.NameTable;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pcollections.TreePMap;

/// The latest name table, with a log of the names that each recent version changed. Immutable.
///
/// The log holds only names, not their old entries. A client with an old version gets the current
/// entries of all names that have changed since. Watchers therefore need no queues, and a slow
/// watcher sees several changes to a name coalesced into one.
public final class NameHistory {
    /// The maximum number of names in the change log. A single peer may register 65,536 names, but
    /// a client that has missed more than this limit is better served by a full snapshot.
    static final int MAX_CHANGED_NAMES = 20_000;

    private final NameTable table;
    private final NameVersion version;

    /// The names each version changed. Invariant: the keys are consecutive up to the version's, the
    /// values hold `nameCount` names, at most [#MAX_CHANGED_NAMES].
    private final TreePMap<Long, List<FullName>> changes;

    private final int nameCount;

    private NameHistory(
            NameTable table,
            NameVersion version,
            TreePMap<Long, List<FullName>> changes,
            int nameCount) {
        this.table = table;
        this.version = version;
        this.changes = changes;
        this.nameCount = nameCount;
    }

    /// {@return a new history}
    ///
    /// @param run a random id that distinguishes this start of the peer from other starts
    public static NameHistory begin(long run, NameTable table) {
        return new NameHistory(table, new NameVersion(run, 0), TreePMap.empty(), 0);
    }

    /// {@return the history with one more table}
    ///
    /// @param newer derived from the current table by [NameTable#next]
    public NameHistory next(NameTable newer) {
        List<FullName> changed = newer.changed();
        if (changed.isEmpty()) {
            return new NameHistory(newer, version, changes, nameCount);
        }
        long number = version.number() + 1;
        TreePMap<Long, List<FullName>> kept = changes.plus(number, changed);
        int names = nameCount + changed.size();
        while (names > MAX_CHANGED_NAMES) {
            names -= kept.firstEntry().getValue().size();
            kept = kept.minusFirstEntry();
        }
        return new NameHistory(newer, new NameVersion(version.run(), number), kept, names);
    }

    /// {@return the newest table}
    public NameTable table() {
        return table;
    }

    /// {@return the version of the newest table}
    public NameVersion version() {
        return version;
    }

    /// Whether the changes after a version are known.
    ///
    /// @return whether [#changedBy] has all versions after it
    boolean remembers(NameVersion older) {
        return older.run() == version.run()
                && older.number() >= version.number() - changes.size()
                && older.number() <= version.number();
    }

    /// {@return the names whose lookup result changed in a version}
    ///
    /// @param number the number of a version that is still in the log
    List<FullName> changedBy(long number) {
        return changes.getOrDefault(number, List.of());
    }

    /// Returns the names whose winning entry may have changed since `older`; empty if the log does
    /// not cover that version.
    public Optional<Set<FullName>> changedSince(NameVersion older) {
        if (!remembers(older)) {
            return Optional.empty();
        }
        Set<FullName> names = new HashSet<>();
        changes.tailMap(older.number(), false).values().forEach(names::addAll);
        return Optional.of(names);
    }

    /// {@return the winning entry of a name}
    public Optional<NodeEntry> winner(FullName name) {
        return table.winner(name);
    }
}
