package io.epmesh.names.watch;

import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.table.NameTable;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import org.pcollections.TreePMap;

/// The newest name table, and the names that earlier versions changed. Immutable; any thread.
///
/// It keeps changed names, not their old entries. A client with an old version gets the current
/// entries of all names that changed since. So a watcher costs nothing, and a slow one gets several
/// changes of a name as one.
public final class NameHistory {
    /// Number of changed names kept. An owner may have 65,536; a client that missed more than this
    /// needs everything anyway.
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
    /// @param run distinguishes this history from those of other starts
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

    /// {@return the names whose answers a version changed}
    ///
    /// @param number of a version that is remembered
    List<FullName> changedBy(long number) {
        return changes.getOrDefault(number, List.of());
    }

    /// {@return the names whose winners may have changed after a version; empty if that is too long
    /// ago}
    public Optional<Set<FullName>> changedSince(NameVersion older) {
        if (!remembers(older)) {
            return Optional.empty();
        }
        Set<FullName> names = new HashSet<>();
        changes.tailMap(older.number(), false).values().forEach(names::addAll);
        return Optional.of(names);
    }

    /// {@return the names that have an entry, in order}
    NavigableSet<FullName> names() {
        return table.names();
    }

    /// {@return the winning entry of a name}
    public Optional<NodeEntry> winner(FullName name) {
        return table.winner(name);
    }
}
