package io.epmesh.names.table;

import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodeEntry.Standing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One entry of the table, and where it comes from.
///
/// @param override whether it is a mapping that other hosts prefer to a registration
/// @param shadowed whether it describes the same node as the winner, and so is no conflict
record RankedEntry(Ref ref, NodeEntry entry, boolean override, boolean shadowed) {
    /// All peers that know the same entries of a name rank them alike: living before orphaned, live
    /// before adopted before mapped, older before newer, then by id.
    static final Comparator<RankedEntry> WINNER_FIRST =
            Comparator.comparing((RankedEntry held) -> held.entry().state())
                    .thenComparing(held -> held.entry().source())
                    .thenComparing(held -> held.entry().since())
                    .thenComparing(RankedEntry::ref);

    /// An owner's key, or a mapping's.
    record Ref(Optional<PeerId> owner, Key key) implements Comparable<Ref> {
        private static final PeerId NOBODY = new PeerId(0, 0);

        static Ref of(PeerId owner, Key key) {
            return new Ref(Optional.of(owner), key);
        }

        static Ref ofMapping(Key key) {
            return new Ref(Optional.empty(), key);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Ref ref && owner.equals(ref.owner) && key.equals(ref.key);
        }

        /// Explicit for the same reason as in [PeerId].
        @Override
        public int hashCode() {
            return 31 * owner.hashCode() + key.hashCode();
        }

        @Override
        public int compareTo(Ref other) {
            int byOwner = owner.orElse(NOBODY).compareTo(other.owner.orElse(NOBODY));
            return byOwner != 0 ? byOwner : key.compareTo(other.key);
        }
    }

    /// The entries of one full name, the winner first, each with its standing.
    static List<RankedEntry> ranked(List<RankedEntry> held, EntryDecoder view) {
        List<RankedEntry> order = new ArrayList<>(held);
        order.sort(WINNER_FIRST);
        Optional<NodeEntry> leftAlone =
                order.stream()
                        .filter(one -> one.ref().owner().isPresent() && !one.entry().mayAsk())
                        .map(RankedEntry::entry)
                        .findFirst();
        order.replaceAll(one -> one.ref().owner().isPresent() ? one : one.withKindOf(leftAlone));
        if (order.getFirst().ref().owner().filter(view.self()::equals).isEmpty()) {
            order.sort(Comparator.comparing(one -> !one.override()));
        }
        RankedEntry winner = order.removeFirst();
        Optional<RankedEntry> duplicate =
                order.stream()
                        .filter(one ->
                                one.isMappingOf(winner, view) || winner.isMappingOf(one, view))
                        .findFirst();
        duplicate.ifPresent(order::remove);
        List<RankedEntry> ranked = new ArrayList<>(held.size());
        ranked.add(winner.as(order.isEmpty() ? Standing.SOLE : Standing.WINNER));
        order.forEach(one -> ranked.add(one.as(Standing.LOSER)));
        duplicate.ifPresent(one ->
                ranked.add(
                        new RankedEntry(
                                one.ref(), one.entry().as(Standing.SOLE), one.override(), true)));
        return List.copyOf(ranked);
    }

    private RankedEntry as(Standing standing) {
        return new RankedEntry(ref, entry.as(standing), override, false);
    }

    /// A mapping does not say what kind of node it leads to. If a registration of its name must be
    /// left alone, so must the mapping, for as long as that registration exists.
    private RankedEntry withKindOf(Optional<NodeEntry> leftAlone) {
        NodeEntry.Type type = leftAlone.map(NodeEntry::type).orElse(NodeEntry.Type.NORMAL);
        return new RankedEntry(ref, entry.withKind(type, leftAlone.isEmpty()), override, shadowed);
    }

    /// Whether this is a mapping of the node that has a registration: it overrides the
    /// registration, or leads to the same port of the same host.
    private boolean isMappingOf(RankedEntry registration, EntryDecoder view) {
        Optional<PeerId> owner = registration.ref().owner();
        if (ref.owner().isPresent() || owner.isEmpty()) {
            return false;
        }
        boolean isSameHost =
                entry.address().equals(registration.entry().address())
                        || view.isAddressOf(owner.get(), entry.address());
        return override || (isSameHost && entry.port() == registration.entry().port());
    }
}
