package io.epmesh.names.table;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.names.Hosts;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodeEntry.EntryRank;
import io.epmesh.names.NodeEntry.HostIs;
import io.epmesh.names.NodeEntry.Source;
import io.epmesh.names.NodeEntry.State;
import io.epmesh.names.NodeMapping;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PeerHosts;
import io.epmesh.names.PublishedNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// Turns replicated values into entries, as one peer sees them.
///
/// @param descriptions the decoded descriptions of the snapshot's peers
/// @param hosts the hosts of those peers
/// @param absent the hosts that this peer remembers from before its start, and the snapshot lacks
record EntryDecoder(
        PeerId self,
        Snapshot snapshot,
        PMap<PeerId, PeerDescription> descriptions,
        PeerHosts hosts,
        Set<PeerHosts.Host> absent) {
    static EntryDecoder empty(PeerId self) {
        Snapshot nothing = new Snapshot(self, HashTreePMap.empty(), HashTreePMap.empty());
        return new EntryDecoder(
                self, nothing, HashTreePMap.empty(), PeerHosts.empty(self), Set.of());
    }

    /// The decoder of the next snapshot.
    ///
    /// @param changed the peers whose phase or description may differ
    EntryDecoder next(Snapshot newer, Set<PeerId> changed, Set<PeerHosts.Host> absentNow) {
        PMap<PeerId, PeerDescription> after = descriptions;
        for (PeerId peer : changed) {
            OwnerView owner = newer.owners().get(peer);
            Bytes value = owner == null ? null : owner.entries().get(PeerDescription.KEY);
            Optional<PeerDescription> description =
                    value == null ? Optional.empty() : PeerDescription.decode(value);
            after =
                    description.isPresent()
                            ? after.plus(peer, description.get())
                            : after.minus(peer);
        }
        return new EntryDecoder(self, newer, after, hosts.next(newer, after, changed), absentNow);
    }

    /// Decodes the registration that `ref` points to. Returns empty if the value is missing, its
    /// node was found to be gone, it is another host's `localhost` name, or this release cannot
    /// parse it.
    Optional<RankedEntry> registered(RankedEntry.Ref ref) {
        PeerId owner = ref.owner().orElseThrow();
        return registration(owner, ref.key())
                .filter(entry -> owner.equals(self) || !entry.node().hasLoopbackHost())
                .map(entry -> new RankedEntry(ref, entry, false, false));
    }

    /// Decodes a registration. Unlike [#registered(RankedEntry.Ref)], this also returns `localhost`
    /// names of other hosts.
    Optional<NodeEntry> registration(PeerId peer, Key key) {
        OwnerView owner = snapshot.owners().get(peer);
        PeerDescription description = descriptions.get(peer);
        if (owner == null
                || description == null
                || owner.checkResults().get(key) == EntryCheckResult.GONE) {
            return Optional.empty();
        }
        State state = owner.phase() == Phase.LIVING ? State.UP : State.ORPHANED;
        return published(peer, key).flatMap(node -> node.entry(peer, state, description));
    }

    /// Decodes what a peer has published under a key, even if the node was found to be gone.
    Optional<PublishedNode> published(PeerId peer, Key key) {
        return Optional.ofNullable(snapshot.owners().get(peer))
                .map(owner -> owner.entries().get(key))
                .flatMap(value -> PublishedNode.decode(key, value));
    }

    /// The address that a registration's peer has recorded for the node, ignoring any address in
    /// the node's name.
    Optional<String> registeredAddress(PeerId peer, Key key) {
        return Optional.ofNullable(descriptions.get(peer))
                .flatMap(owner -> published(peer, key).map(node -> node.registeredAddress(owner)));
    }

    /// Whether an address literal belongs to a peer's host.
    boolean isAddressOf(PeerId peer, String address) {
        PeerDescription description = descriptions.get(peer);
        return description != null
                && (hosts.ofPeer(peer).filter(host -> host.has(address)).isPresent()
                        || description.otherAddresses().contains(address)
                        || (peer.equals(self) && Hosts.isLoopback(address)));
    }

    /// Whether an entry is a registration of this peer, or a mapping for one of this host's names.
    boolean isHere(RankedEntry one) {
        return one.ref().owner().isPresent()
                ? one.ref().owner().get().equals(self)
                : hostsHere().contains(one.entry().node().host());
    }

    /// This host's names, the canonical one first.
    List<String> hostsHere() {
        return Optional.ofNullable(descriptions.get(self))
                .map(PeerDescription::hosts)
                .orElse(List.of());
    }

    /// The entries of the mappings of one name, except those for another host's `localhost`.
    List<RankedEntry> mapped(List<DecodedMapping> mappings) {
        List<RankedEntry> entries = new ArrayList<>(mappings.size());
        for (DecodedMapping one : mappings) {
            NodeMapping node = one.value();
            if (!node.node().hasLoopbackHost() || hostsHere().contains(node.writer())) {
                RankedEntry.Ref ref = RankedEntry.Ref.ofMapping(one.stored().key());
                entries.add(new RankedEntry(ref, entry(one), node.override(), false));
            }
        }
        return entries;
    }

    private NodeEntry entry(DecodedMapping mapping) {
        NodeMapping node = mapping.value();
        return new NodeEntry(
                node.node(),
                HostIs.VERIFIED,
                mapping.target().addressHere(hosts),
                node.port(),
                NodeEntry.Type.NORMAL,
                Source.MAPPING,
                State.UP,
                Optional.empty(),
                OptionalLong.empty(),
                Instant.ofEpochMilli(mapping.stored().winner().wallMillis()),
                NodeEntry.Protocol.UNREGISTERED,
                EntryRank.SOLE,
                true,
                Optional.empty(),
                node.host().filter(it -> !it.equals(node.node().host())).isPresent(),
                List.of(),
                List.of(),
                Optional.empty());
    }
}
