package io.epmesh.names.cuts;

import io.epmesh.gossip.MappingChange;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The plan for a request to fix the cables between two groups of nodes.
public sealed interface FixPlan {
    /// The cables can be fixed.
    ///
    /// @param pairs to open: those named, and all cuts within them
    record Whole(Set<NodePair> pairs) implements FixPlan {
        /// {@return the changes that open them, to be written together}
        ///
        /// @param writer canonical host of the peer that writes
        public List<MappingChange> changes(String writer) {
            return pairs.stream()
                    .map(pair -> MappingChange.put(pair.key(), CableOrder.fix(writer).encode()))
                    .toList();
        }
    }

    /// The cables are only part of a larger cut.
    ///
    /// @param cuts the larger ones
    record Partial(List<CutEntry> cuts) implements FixPlan {}

    /// Plans a fix. Pairs that are not cut are opened too, because another peer may have cut them
    /// without this one knowing yet.
    static FixPlan of(CutSides sides, EffectiveCuts table) {
        List<NodePair> named = sides.pairs();
        Set<NodePair> whole = new TreeSet<>(named);
        List<CutEntry> partial =
                table.entries().stream()
                        .filter(cut -> {
                            boolean isWithin =
                                    named.stream().anyMatch(pair -> pair.covers(cut.pair()));
                            if (isWithin) {
                                whole.add(cut.pair());
                            }
                            return !isWithin
                                    && named.stream().anyMatch(pair -> pair.overlaps(cut.pair()));
                        })
                        .toList();
        return partial.isEmpty() ? new Whole(whole) : new Partial(partial);
    }

    /// {@return the fix of all cuts}
    static Whole all(EffectiveCuts table) {
        Set<NodePair> pairs = new TreeSet<>();
        table.entries().forEach(cut -> pairs.add(cut.pair()));
        return new Whole(pairs);
    }
}
