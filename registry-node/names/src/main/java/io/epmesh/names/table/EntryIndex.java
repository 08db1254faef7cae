package io.epmesh.names.table;

import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.table.RankedEntry.Ref;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// The ranked entries of a table, and what is derived from their ranks. Immutable.
///
/// @param byName the entries of each name, winner first. A name that has only one mapping is not
///   here: its entry is decoded from the [MappingIndex] when it is needed
/// @param names the full name of each registration in `byName`
/// @param here the names that have an entry of this host
/// @param overridden for each local registration that a mapping overrides, the mapping's port
/// @param contested the names with more than one entry, shadowed ones included
/// @param winners as in [NameCounts]
record EntryIndex(
        TreePMap<FullName, List<RankedEntry>> byName,
        PMap<Ref, FullName> names,
        TreePSet<FullName> here,
        PMap<FullName, Integer> overridden,
        TreePSet<FullName> contested,
        Map<NameCounts.Kind, Integer> winners) {
    static final EntryIndex EMPTY =
            new EntryIndex(
                    TreePMap.<FullName, List<RankedEntry>>empty(),
                    HashTreePMap.<Ref, FullName>empty(),
                    TreePSet.<FullName>empty(),
                    HashTreePMap.<FullName, Integer>empty(),
                    TreePSet.<FullName>empty(),
                    Map.of());

    /// Builds the next version of the index. Used by one thread, once.
    static final class Builder {
        private final EntryDecoder view;
        private final Map<NameCounts.Kind, Integer> winners;
        private TreePMap<FullName, List<RankedEntry>> byName;
        private TreePSet<FullName> here;
        private PMap<FullName, Integer> overridden;
        private TreePSet<FullName> contested;

        Builder(EntryIndex before, EntryDecoder view) {
            this.view = view;
            this.winners = new HashMap<>(before.winners());
            this.byName = before.byName();
            this.here = before.here();
            this.overridden = before.overridden();
            this.contested = before.contested();
        }

        /// Replaces the ranked entries of one name.
        void replace(FullName name, List<RankedEntry> was, List<RankedEntry> is) {
            if (!RankedEntry.isAtMostAMapping(is)) {
                byName = byName.plus(name, is);
            } else if (!RankedEntry.isAtMostAMapping(was)) {
                byName = byName.minus(name);
            }
            contested = is.size() > 1 ? contested.plus(name) : contested.minus(name);
            overridden = overridden.minus(name);
            boolean isHere = false;
            for (RankedEntry one : is.reversed()) {
                isHere |= view.isHere(one);
                if (one.override() && one.shadowed()) {
                    overridden = overridden.plus(name, one.entry().port());
                }
            }
            here = isHere ? here.plus(name) : here.minus(name);
            count(was, -1);
            count(is, 1);
        }

        private void count(List<RankedEntry> ranked, int step) {
            if (!ranked.isEmpty() && ranked.getFirst().entry().winner()) {
                NodeEntry first = ranked.getFirst().entry();
                var kind = new NameCounts.Kind(first.source(), first.state());
                winners.merge(kind, step, Integer::sum);
            }
        }

        EntryIndex build(PMap<Ref, FullName> names) {
            winners.values().removeIf(it -> it == 0);
            return new EntryIndex(byName, names, here, overridden, contested, Map.copyOf(winners));
        }
    }
}
