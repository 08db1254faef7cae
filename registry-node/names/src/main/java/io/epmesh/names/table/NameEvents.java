package io.epmesh.names.table;

import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Mapping;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.names.ClusterState;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodeEntry.Source;
import io.epmesh.names.NodeEntry.State;
import io.epmesh.names.NodeMapping;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PublishedNode;
import io.epmesh.names.ToolNames;
import io.epmesh.names.events.Event.Draft;
import io.epmesh.names.events.Event.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Derives events about peers, nodes and mappings from two successive name tables.
public final class NameEvents {
    private final NameTable before;
    private final NameTable after;
    private final PeerIncarnations incarnations;
    private final List<Draft> drafts = new ArrayList<>();

    private NameEvents(NameTable before, NameTable after, PeerIncarnations incarnations) {
        this.incarnations = incarnations;
        this.before = before;
        this.after = after;
    }

    /// Computes the events between two tables: peers first, then mappings, then nodes. The first
    /// table after startup yields only the start event and the nodes that survived the peer's
    /// restart.
    ///
    /// @param after the table that [NameTable#next] derived from `before`
    /// @param changes the difference between their snapshots
    /// @param incarnations the peers' last known incarnations, which this call updates; pass the
    ///   same instance each time
    public static List<Draft> between(
            NameTable before, NameTable after, Changes changes, PeerIncarnations incarnations) {
        NameEvents events = new NameEvents(before, after, incarnations);
        if (before.snapshot().owners().isEmpty()) {
            events.addStartEvents();
        } else {
            changes.owners().forEach(events::peer);
            changes.mappings().stream()
                    .filter(key -> key.kind() == NodeMapping.KIND)
                    .forEach(events::mapping);
            events.registrations(changes);
        }
        return events.drafts;
    }

    private void addStartEvents() {
        PeerId self = after.snapshot().self();
        drafts.add(
                ofPeer(Kind.STARTED, self)
                        .with(
                                "version",
                                after.description(self).map(PeerDescription::version).orElse("?")));
        after.entriesHere().stream()
                .filter(entry -> entry.source() == Source.ADOPTED)
                .forEach(entry -> add(Kind.ADOPTED, entry));
    }

    private void peer(PeerId id) {
        OwnerView was = before.snapshot().owners().get(id);
        OwnerView is = after.snapshot().owners().get(id);
        if (is == null || is.phase() == Phase.LEFT) {
            incarnations.forget(id);
        } else if (was != null && was.phase() == Phase.LIVING) {
            incarnations.seenAlive(was);
        }
        if (is == null && was != null && was.phase() != Phase.LEFT) {
            drafts.add(ofPeer(Kind.PEER_LEFT, id)); // a dead peer's state was purged
        }
        if (is == null || id.equals(after.snapshot().self())) {
            return;
        }
        boolean wasQuarantined = was != null && was.quarantined();
        if (is.quarantined() != wasQuarantined) {
            drafts.add(ofPeer(is.quarantined() ? Kind.PEER_QUARANTINED : Kind.PEER_RELEASED, id));
        }
        boolean isNewIncarnation = is.phase() == Phase.LIVING && !incarnations.continues(is);
        if (was == null || was.phase() != is.phase() || isNewIncarnation) {
            phaseChanged(id, was, is);
        }
    }

    private void phaseChanged(PeerId id, @Nullable OwnerView was, OwnerView is) {
        switch (is.phase()) {
            case LIVING ->
                    drafts.add(
                            ofPeer(
                                    incarnations.continues(is) ? Kind.PEER_MERGED : Kind.PEER_UP,
                                    id));
            case ORPHANED -> {
                // No event for a peer that this one has never seen alive.
                if (was != null && was.phase() == Phase.LIVING) {
                    drafts.add(ofPeer(Kind.PEER_ORPHANED, id));
                }
            }
            case LEFT -> {
                if (was != null) {
                    drafts.add(ofPeer(Kind.PEER_LEFT, id));
                }
            }
        }
    }

    private Draft ofPeer(Kind kind, PeerId id) {
        return Draft.of(kind)
                .with(
                        "host",
                        after.description(id)
                                .or(() -> before.description(id))
                                .map(description -> description.hosts().getFirst())
                                .orElse("?"))
                .with("peer", id);
    }

    private void mapping(Key key) {
        Mapping was = before.snapshot().mappings().get(key);
        Mapping is = after.snapshot().mappings().get(key);
        Optional<NodeMapping> old =
                Optional.ofNullable(was)
                        .flatMap(it -> NodeMapping.decode(key, it.winner().value()));
        if (is == null) {
            old.ifPresent(it -> drafts.add(Draft.of(Kind.UNMAPPED).with("node", it.node())));
            return;
        }
        Optional<NodeMapping> put = NodeMapping.decode(key, is.winner().value());
        if (put.isEmpty()) {
            return; // written by a later version
        }
        if (old.isEmpty() || !put.get().repeats(old.get(), after.peerHosts())) {
            drafts.add(
                    Draft.of(Kind.MAPPED)
                            .with("node", put.get().node())
                            .with("address", put.get().address())
                            .with("port", put.get().port())
                            .with("by", put.get().writer()));
        }
        addConflictEvent(
                put.get().node(),
                was == null ? 0 : candidateCount(was, before),
                candidateCount(is, after));
    }

    private static int candidateCount(Mapping mapping, NameTable table) {
        if (mapping.candidates().size() == 1) {
            return 1;
        }
        return MappingEntry.of(mapping, table.peerHosts())
                .map(it -> 1 + it.conflicts().size())
                .orElse(0);
    }

    /// Adds the events of registrations. Short names are unique per owner, so an entry with a new
    /// host part is still the same registration.
    private void registrations(Changes changes) {
        Map<RegistrationId, NodeEntry> old = registrations(before, changes);
        Map<RegistrationId, NodeEntry> now = registrations(after, changes);
        old.forEach((id, entry) -> {
            if (now.containsKey(id)) {
                return;
            }
            if (isSplit(entry)) {
                drafts.add(
                        Draft.of(Kind.SPLIT_OVER).with("node", entry.node()).with("now", "gone"));
            }
            if (isIn(after, entry)) {
                return;
            }
            drafts.add(
                    whyWithdrawn(id.owner())
                            .map(why -> of(Kind.WITHDRAWN, entry).with("why", why))
                            .orElseGet(() -> of(Kind.LOST, entry)));
        });
        now.forEach((id, entry) -> registration(id.owner(), old.get(id), entry));
        for (FullName name : after.touched()) {
            addConflictEvent(name, before.entries(name).size(), after.entries(name).size());
        }
    }

    /// Whether another peer lists the same node, as when the node's peer was replaced.
    private static boolean isIn(NameTable table, NodeEntry node) {
        return table.registrations(node.node()).stream()
                .filter(it -> !it.peer().equals(node.peer()) && it.address().equals(node.address()))
                .anyMatch(it -> it.port() == node.port() && it.creation().equals(node.creation()));
    }

    /// Empty if the node's own peer has removed it.
    private Optional<String> whyWithdrawn(String owner) {
        Phase phase = phase(after, owner);
        if (phase != Phase.LIVING) {
            return Optional.of(phase == Phase.ORPHANED ? "unreachable" : "peer-left");
        }
        return owner(after, owner).filter(OwnerView::quarantined).map(_ -> "peer-quarantined");
    }

    private void registration(String owner, @Nullable NodeEntry was, NodeEntry is) {
        Optional<Kind> kind = kind(owner, was, is);
        if (was == null || was.node().equals(is.node())) {
            kind.ifPresent(it -> add(it, is));
        } else {
            drafts.add(of(kind.orElse(Kind.NAMED), is).with("was", was.node()));
        }
        if (isSplit(is) != isSplit(was)) {
            drafts.add(ofSplit(is.node(), is.cluster().orElse(ClusterState.UNKNOWN)));
        }
    }

    private static boolean isSplit(@Nullable NodeEntry entry) {
        return entry != null && entry.cluster().filter(ClusterState::isSplit).isPresent();
    }

    private static Draft ofSplit(FullName node, ClusterState now) {
        if (!now.isSplit()) {
            return Draft.of(Kind.SPLIT_OVER).with("node", node).with("now", now.kind());
        }
        Draft split = Draft.of(Kind.SPLIT).with("node", node).with("lacks", now.lacksText());
        return now.cause().isEmpty() ? split : split.with("cause", now.cause());
    }

    /// Identifies a registration across tables.
    ///
    /// @param owner the id of the peer with which the node registered
    /// @param key the registration's key, which does not change when the host part is verified
    private record RegistrationId(String owner, Key key) {}

    private static Key key(NameTable table, String owner, FullName node) {
        Key fullNameKey = PublishedNode.key(node.toString());
        return owner(table, owner).filter(it -> it.entries().containsKey(fullNameKey)).isPresent()
                ? fullNameKey
                : PublishedNode.key(node.name());
    }

    private Map<RegistrationId, NodeEntry> registrations(NameTable table, Changes changes) {
        Map<RegistrationId, NodeEntry> byId = new LinkedHashMap<>();
        for (FullName name : after.touched()) {
            for (NodeEntry entry : table.registrations(name)) {
                String peer = entry.peer().orElseThrow();
                byId.put(new RegistrationId(peer, key(table, peer, name)), entry);
            }
        }
        Set<PeerId> owners = new TreeSet<>(changes.owners());
        owners.addAll(changes.entries().keySet());
        owners.forEach(owner -> addUnlisted(byId, table, owner, changes));
        byId.values().removeIf(it -> ToolNames.isTool(it.node()));
        return byId;
    }

    /// Adds another host's changed registrations that have loopback names, such as `a@localhost`.
    /// The table omits such names. Without this step, a node that was listed with an assumed host
    /// part would be reported as lost when it reveals its loopback name.
    private static void addUnlisted(
            Map<RegistrationId, NodeEntry> byId, NameTable table, PeerId owner, Changes changes) {
        PeerId self = table.snapshot().self();
        OwnerView view = table.snapshot().owners().get(owner);
        if (view == null || owner.equals(self)) {
            return;
        }
        Set<Key> changed = changes.entries().getOrDefault(owner, Set.of());
        boolean affectsAll =
                changes.owners().contains(owner) || changed.contains(PeerDescription.KEY);
        EntryDecoder decoder = table.decoder();
        String peer = owner.toString();
        for (Key key : affectsAll ? view.entries().keySet() : changed) {
            byId.computeIfAbsent(
                    new RegistrationId(peer, key),
                    _ ->
                            decoder.registration(owner, key)
                                    .filter(it -> it.node().hasLoopbackHost())
                                    .orElse(null));
        }
    }

    private void addConflictEvent(FullName name, int was, int is) {
        if (was <= 1 && is > 1) {
            drafts.add(Draft.of(Kind.CONFLICT).with("node", name).with("entries", is));
        } else if (was > 1 && is <= 1) {
            drafts.add(Draft.of(Kind.SETTLED).with("node", name).with("entries", is));
        }
    }

    private Optional<Kind> kind(String owner, @Nullable NodeEntry was, NodeEntry is) {
        boolean adopted = is.source() == Source.ADOPTED;
        if (was == null) {
            boolean back =
                    phase(before, owner) == Phase.ORPHANED
                            && owner(before, owner)
                                    .map(OwnerView::entries)
                                    .filter(all -> all.containsKey(key(after, owner, is.node())))
                                    .isPresent();
            boolean wasWatched =
                    owner(before, owner)
                            .filter(it -> it.phase() == Phase.LIVING && !it.quarantined())
                            .isPresent();
            Kind ofNew = wasWatched ? Kind.REGISTERED : Kind.LISTED;
            return Optional.of(
                    adopted ? Kind.ADOPTED : back || isIn(before, is) ? Kind.RETURNED : ofNew);
        }
        if (adopted && was.source() != Source.ADOPTED) {
            return Optional.of(Kind.ADOPTED);
        }
        // A node registers again after each restart of its peer.
        boolean isSameNode =
                was.port() == is.port()
                        && (was.since().equals(is.since()) || was.creation().equals(is.creation()));
        if (!isSameNode) {
            return Optional.of(Kind.REGISTERED);
        }
        if (was.state() != is.state()) {
            return Optional.of(is.state() == State.ORPHANED ? Kind.ORPHANED : Kind.RETURNED);
        }
        return Optional.empty();
    }

    private void add(Kind kind, NodeEntry entry) {
        drafts.add(of(kind, entry));
    }

    private static Draft of(Kind kind, NodeEntry entry) {
        return Draft.of(kind)
                .with("node", entry.node())
                .with("address", entry.address())
                .with("port", entry.port())
                .with("peer", entry.peer().orElse("?"));
    }

    private static Optional<OwnerView> owner(NameTable table, String id) {
        return Optional.ofNullable(table.snapshot().owners().get(PeerId.parse(id)));
    }

    private static @Nullable Phase phase(NameTable table, String id) {
        return owner(table, id).map(OwnerView::phase).orElse(null);
    }
}
