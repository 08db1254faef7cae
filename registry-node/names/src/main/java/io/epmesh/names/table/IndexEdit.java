package io.epmesh.names.table;

import io.epmesh.names.FullName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.pcollections.TreePMap;

/// Collects the changes of one update to an immutable index from names to lists, and applies them
/// together. Used by one thread, once.
final class IndexEdit<V> {
    /// The index is built anew if an update changes more than one name in this many. That takes
    /// linear time, whereas each single change copies a path of the tree.
    private static final int REBUILD_RATIO = 8;

    /// The list of a name before and after the update. An empty list stands for no entry.
    static final class Change<V> {
        final List<V> before;
        List<V> after;

        private Change(List<V> before) {
            this.before = before;
            this.after = new ArrayList<>(before);
        }
    }

    private final TreePMap<FullName, List<V>> index;
    private final NavigableMap<FullName, Change<V>> changes = new TreeMap<>();

    IndexEdit(TreePMap<FullName, List<V>> index) {
        this.index = index;
    }

    /// The list of a name, which the caller may modify.
    List<V> edit(FullName name) {
        return changes.computeIfAbsent(name, it -> new Change<>(index.getOrDefault(it, List.of())))
                .after;
    }

    /// The edited names, in order.
    Map<FullName, Change<V>> changes() {
        return changes;
    }

    /// Returns the new index.
    ///
    /// @param finish makes the immutable list to store from an edited one that is not empty
    TreePMap<FullName, List<V>> apply(UnaryOperator<List<V>> finish) {
        for (Change<V> change : changes.values()) {
            change.after = change.after.isEmpty() ? List.of() : finish.apply(change.after);
        }
        if (changes.size() > index.size() / REBUILD_RATIO) {
            NavigableMap<FullName, List<V>> all = new TreeMap<>(index);
            changes.forEach((name, change) -> all.put(name, change.after));
            all.values().removeIf(List::isEmpty);
            return TreePMap.fromSortedMap(all);
        }
        TreePMap<FullName, List<V>> next = index;
        for (Map.Entry<FullName, Change<V>> it : changes.entrySet()) {
            List<V> list = it.getValue().after;
            next = list.isEmpty() ? next.minus(it.getKey()) : next.plus(it.getKey(), list);
        }
        return next;
    }
}
