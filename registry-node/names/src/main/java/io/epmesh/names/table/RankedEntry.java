package io.epmesh.names.table;

import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.ClusterState;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodeEntry.EntryRank;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One entry of the name table, with a reference to the replicated value that it came from.
///
/// @param override whether the entry is a mapping that other hosts prefer to a registration
/// @param shadowed whether the entry describes the same node as the winning entry, and so does not
///   count as a conflict
record RankedEntry(Ref ref, NodeEntry entry, boolean override, boolean shadowed) {
    /// The precedence of entries with the same name, which is the same on all peers. Entries of
    /// dead peers come last. Next, connected nodes precede nodes adopted after a peer's restart,
    /// and those precede mappings. Remaining ties go to the older entry, then to the lower peer id
    /// and key.
    static final Comparator<RankedEntry> WINNER_FIRST =
            Comparator.comparing((RankedEntry held) -> held.entry().state())
                    .thenComparing(held -> held.entry().source())
                    .thenComparing(held -> held.entry().since())
                    .thenComparing(RankedEntry::ref);

    /// Locates a replicated value: a registration by its peer and key, or a mapping by its key
    /// alone.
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

        /// Written by hand, as in [PeerId], because a record's generated method is slower.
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

    /// The entry that lookups return; empty if there are only [foreign][NameOwnership] ones. If a
    /// mapping gives one of the addresses of the registered node, that address is the only one.
    ///
    /// @param ranked as [#ranked] has returned them
    static Optional<NodeEntry> answer(List<RankedEntry> ranked) {
        if (ranked.isEmpty()) {
            return Optional.empty();
        }
        NodeEntry first = ranked.getFirst().entry();
        for (RankedEntry other : ranked) {
            if (other.shadowed()
                    && other.entry().hasExplicitHost()
                    && first.isReachableAt(other.entry().address())) {
                return Optional.of(first.onlyAt(other.entry().address()));
            }
        }
        return Optional.of(first).filter(NodeEntry::winner);
    }

    /// Whether the entries of a name are none, or one mapping, as for most names of a large mesh.
    static boolean isAtMostAMapping(List<RankedEntry> held) {
        return held.isEmpty() || (held.size() == 1 && held.getFirst().ref().owner().isEmpty());
    }

    /// Sorts the entries of one full name, winner first, and sets the rank of each.
    /// [Foreign][NameOwnership] registrations come last, and lose even if there is no other entry.
    ///
    /// @param held its mappings must be as [EntryDecoder#mapped] has returned them
    static List<RankedEntry> ranked(List<RankedEntry> held, EntryDecoder view) {
        if (isAtMostAMapping(held)) {
            return held;
        }
        List<RankedEntry> order = new ArrayList<>(held);
        order.sort(WINNER_FIRST);
        Optional<NodeEntry> unprobeable =
                order.stream()
                        .filter(one -> one.ref().owner().isPresent() && !one.entry().mayProbe())
                        .map(RankedEntry::entry)
                        .findFirst();
        order.replaceAll(one -> one.ref().owner().isPresent() ? one : one.withKindOf(unprobeable));
        List<RankedEntry> outdated =
                order.stream().filter(one -> one.isOutdatedAmong(held, view)).toList();
        order.sort(Comparator.comparing(outdated::contains));
        List<RankedEntry> foreign =
                order.stream().filter(new NameOwnership(held, view)::isForeign).toList();
        order.sort(Comparator.comparing(foreign::contains));
        if (order.getFirst().ref().owner().filter(view.self()::equals).isEmpty()) {
            order.sort(Comparator.comparing(one -> !one.override()));
        }
        RankedEntry winner = order.removeFirst();
        List<RankedEntry> duplicates =
                new ArrayList<>(order.stream().filter(one -> one.isLeftBehindBy(winner)).toList());
        order.removeAll(duplicates);
        order.stream()
                .filter(one -> one.isMappingOf(winner, view) || winner.isMappingOf(one, view))
                .findFirst()
                .ifPresent(duplicates::add);
        order.removeAll(duplicates);
        List<RankedEntry> ranked = new ArrayList<>(held.size());
        EntryRank first = order.isEmpty() ? EntryRank.SOLE : EntryRank.WINNER;
        boolean hidesDrained =
                winner.ref().owner().isEmpty()
                        && duplicates.stream().anyMatch(one -> one.entry().isDrained());
        ranked.add(
                (hidesDrained ? winner.drained() : winner)
                        .as(foreign.contains(winner) ? EntryRank.LOSER : first));
        order.forEach(one -> ranked.add(one.as(EntryRank.LOSER)));
        duplicates.forEach(one ->
                ranked.add(
                        new RankedEntry(
                                one.ref(), one.entry().as(EntryRank.SOLE), one.override(), true)));
        return List.copyOf(ranked);
    }

    /// Whether this entry is a mapping whose node has since registered another port on that host,
    /// at a peer that is now dead. That registration stays the better answer until other peers find
    /// that its node has stopped, and withdraw it. They would never find that of a node that they
    /// may not probe. A mapping to another host may lead to a standby, which must win at once.
    private boolean isOutdatedAmong(List<RankedEntry> held, EntryDecoder view) {
        return ref.owner().isEmpty()
                && held.stream()
                        .filter(one -> one.entry().state() == NodeEntry.State.ORPHANED)
                        .filter(one -> one.entry().mayProbe() && leadsToHostOf(one, view))
                        .filter(one -> !isMappingOf(one, view))
                        .anyMatch(one -> one.entry().since().isAfter(entry.since()));
    }

    /// Whether this is the former registration of a node that has moved to the winner's peer, as a
    /// node with several peers in `EPMESH_PEER` does.
    private boolean isLeftBehindBy(RankedEntry winner) {
        NodeEntry now = winner.entry();
        boolean isConnected =
                entry.source() == NodeEntry.Source.LIVE && entry.state() == NodeEntry.State.UP;
        return !isConnected
                && entry.creation().isPresent()
                && entry.creation().equals(now.creation())
                && entry.address().equals(now.address())
                && entry.port() == now.port();
    }

    /// Callers get only the winner, so a mapping must tell them that its node is drained.
    private RankedEntry drained() {
        return new RankedEntry(
                ref, entry.with(Optional.of(ClusterState.DRAINED)), override, shadowed);
    }

    private RankedEntry as(EntryRank rank) {
        return new RankedEntry(ref, entry.as(rank), override, false);
    }

    /// Sets a mapping's node type and whether its node may be probed, neither of which a mapping
    /// stores. While a registration with the same name forbids probing, the mapping takes that
    /// registration's type and forbids probing too.
    private RankedEntry withKindOf(Optional<NodeEntry> unprobeable) {
        NodeEntry.Type type = unprobeable.map(NodeEntry::type).orElse(NodeEntry.Type.NORMAL);
        return new RankedEntry(
                ref, entry.withKind(type, unprobeable.isEmpty()), override, shadowed);
    }

    /// Whether this entry is a mapping for the same node as `registration`: it either overrides the
    /// registration, or points to the same host and port.
    private boolean isMappingOf(RankedEntry registration, EntryDecoder view) {
        if (ref.owner().isPresent() || registration.ref().owner().isEmpty()) {
            return false;
        }
        return override
                || (leadsToHostOf(registration, view)
                        && entry.port() == registration.entry().port());
    }

    private boolean leadsToHostOf(RankedEntry registration, EntryDecoder view) {
        return entry.address().equals(registration.entry().address())
                || registration
                        .ref()
                        .owner()
                        .filter(owner -> view.isAddressOf(owner, entry.address()))
                        .isPresent();
    }
}
