package io.epmesh.names;

import io.epmesh.base.network.Addresses;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// The hosts that have a peer, by name and address. Dead peers count, because their nodes may still
/// run. Immutable; any thread.
public final class PeerHosts {
    /// The maximum number of same-named peers that a peer publishes. This bounds the gossip traffic
    /// when many cloned machines share a host name.
    private static final int MAX_SAME_NAME_PEERS = 16;

    private static final Comparator<Host> LIVING_FIRST =
            Comparator.comparing((Host host) -> !host.isLiving()).thenComparing(Host::peer);

    private final PeerId self;
    private final PMap<PeerId, Host> byPeer;

    /// An index of `byPeer` that lists each host under each of its names. No list is empty.
    private final PMap<String, List<Host>> byName;

    /// For each peer, the other peers that it has seen with its own host name: see
    /// [PeerDescription#sameNamePeers]. Peers that have left are included. No list is empty.
    private final PMap<PeerId, List<PeerId>> sameNamePeers;

    /// One peer's host.
    ///
    /// @param names the canonical one first; by default they include the host's addresses
    /// @param advertise where its nodes are reached: address literals, at least one
    /// @param addresses see [PeerDescription#addresses]
    public record Host(
            PeerId peer,
            List<String> names,
            List<String> advertise,
            List<String> addresses,
            boolean isLiving) {
        public static Host of(PeerId peer, PeerDescription description, boolean isLiving) {
            return new Host(
                    peer,
                    description.hosts(),
                    description.advertise(),
                    description.addresses(),
                    isLiving);
        }

        /// {@return whether an address literal is known to belong to this host}
        public boolean has(String address) {
            return advertise.contains(address)
                    || addresses.contains(Addresses.compress(address))
                    || names.contains(address)
                    || names.contains(Addresses.compress(address));
        }

        /// Whether `address` is a secondary address of this host: a non-loopback IP address that is
        /// listed in `names` but not advertised.
        boolean hasSecondaryAddress(String address) {
            return (names.contains(address) || names.contains(Addresses.compress(address)))
                    && Hosts.isLiteral(address)
                    && !Hosts.isLoopbackAddress(address)
                    && !advertise.contains(address);
        }

        boolean hasAnySecondaryAddress() {
            return names.stream().anyMatch(this::hasSecondaryAddress);
        }

        /// The advertised address that replaces an outdated `address`, preferably of the same IP
        /// family.
        String successorOf(String address) {
            return advertise.stream()
                    .filter(it -> it.contains(":") == address.contains(":"))
                    .findFirst()
                    .orElse(advertise.getFirst());
        }
    }

    private PeerHosts(
            PeerId self,
            PMap<PeerId, Host> byPeer,
            PMap<String, List<Host>> byName,
            PMap<PeerId, List<PeerId>> sameNamePeers) {
        this.self = self;
        this.byPeer = byPeer;
        this.byName = byName;
        this.sameNamePeers = sameNamePeers;
    }

    public static PeerHosts empty(PeerId self) {
        return new PeerHosts(
                self, HashTreePMap.empty(), HashTreePMap.empty(), HashTreePMap.empty());
    }

    /// Builds the index from a listing of peers, as the command-line client receives it.
    public static PeerHosts of(List<PeerEntry> peers) {
        PeerHosts hosts =
                empty(
                        peers.stream()
                                .filter(PeerEntry::self)
                                .findFirst()
                                .map(it -> PeerId.parse(it.id()))
                                .orElse(new PeerId(0, 0)));
        for (PeerEntry peer : peers) {
            if (peer.state() != PeerEntry.State.LEFT
                    && !peer.hosts().isEmpty()
                    && !peer.advertise().isEmpty()) {
                boolean isLiving = peer.state() == PeerEntry.State.UP;
                PeerId id = PeerId.parse(peer.id());
                hosts =
                        hosts.plus(
                                new Host(id, peer.hosts(), peer.advertise(), List.of(), isLiving));
            }
        }
        return hosts;
    }

    /// Updates the hosts of `peers` from a newer snapshot. Returns this object if nothing changed.
    public PeerHosts next(
            Snapshot newer, PMap<PeerId, PeerDescription> descriptions, Set<PeerId> peers) {
        PeerHosts next = this;
        for (PeerId id : peers) {
            Snapshot.OwnerView owner = newer.owners().get(id);
            boolean isLiving = owner != null && owner.phase() == Snapshot.Phase.LIVING;
            Optional<Host> was = ofPeer(id);
            Optional<Host> is =
                    Optional.ofNullable(descriptions.get(id)).map(it -> Host.of(id, it, isLiving));
            if (!was.equals(is)) {
                next = was.map(next::minus).orElse(next);
                next = is.map(next::plus).orElse(next);
            }
            next =
                    next.withSameNamePeers(
                            id,
                            Optional.ofNullable(owner)
                                    .flatMap(it -> PeerDescription.decode(it.description()))
                                    .map(PeerDescription::sameNamePeers)
                                    .orElse(List.of()));
        }
        return next;
    }

    /// {@return the old and new names of those of `peers` whose host differs in `newer`}
    public Stream<String> changedNames(PeerHosts newer, Set<PeerId> peers) {
        return peers.stream()
                .filter(id -> !ofPeer(id).equals(newer.ofPeer(id)))
                .flatMap(id -> Stream.concat(ofPeer(id).stream(), newer.ofPeer(id).stream()))
                .flatMap(host -> host.names().stream());
    }

    /// Whether the nodes of `owner` may use a host name. They may not if the name belongs only to
    /// other peers, or belongs to no peer and is mapped. Any user can start a node with any host
    /// part, so this rule applies both to the names of nodes and to the names of hosts.
    ///
    /// @param holders the peers to which the host name belongs
    public static boolean mayClaim(PeerId owner, List<PeerId> holders, boolean isMapped) {
        return holders.isEmpty() ? !isMapped : holders.contains(owner);
    }

    /// Finds the host with a name. If there are several, live peers win, then the lowest peer id.
    public Optional<Host> named(String name) {
        return withName(name).stream().min(LIVING_FIRST);
    }

    /// Finds the host whose live peer advertises `address`. Returns empty unless there is exactly
    /// one, because several hosts may advertise a shared gateway. Dead peers are ignored, because
    /// their address may have been reassigned.
    public Optional<Host> advertising(String address) {
        List<Host> hosts =
                byPeer.values().stream()
                        .filter(it -> it.isLiving() && it.advertise().contains(address))
                        .toList();
        return hosts.size() == 1 ? Optional.of(hosts.getFirst()) : Optional.empty();
    }

    /// Lists the peers on other hosts that have this host's canonical name, for publishing as
    /// [PeerDescription#sameNamePeers]. Peers that share an advertised address count as the same
    /// host.
    public List<PeerId> sameNamePeersHere() {
        return here().stream()
                .flatMap(here ->
                        withName(here.names().getFirst()).stream()
                                .filter(it ->
                                        Collections.disjoint(it.advertise(), here.advertise())))
                .map(Host::peer)
                .sorted()
                .limit(MAX_SAME_NAME_PEERS)
                .toList();
    }

    Optional<Host> here() {
        return ofPeer(self);
    }

    public Optional<Host> ofPeer(PeerId peer) {
        return Optional.ofNullable(byPeer.get(peer));
    }

    /// Finds the host whose address a mapping should use now: normally the host of the recorded
    /// peer, otherwise the host that has taken over its name. Empty if there is none.
    ///
    /// @param stored the mapping's address when it was added
    Optional<Host> followed(FollowedHost followed, String stored) {
        Optional<Host> same = followed.peer().flatMap(this::ofPeer);
        // Prefer a host that still advertises the stored address. That host has not moved, even if
        // another host has the same name or, through a copied data directory, the same peer id.
        return Stream.concat(same.stream(), withName(followed.name()).stream())
                .filter(it -> it.advertise().contains(stored))
                .min(
                        Comparator.comparing((Host it) -> !same.equals(Optional.of(it)))
                                .thenComparing(LIVING_FIRST))
                .or(() -> same)
                .or(() -> successor(followed));
    }

    /// Finds the replacement for a peer that is gone: the only host that has the peer's host name
    /// now, not counting hosts that already had that name while the peer existed.
    private Optional<Host> successor(FollowedHost followed) {
        List<PeerId> others = followed.peer().map(sameNamePeers::get).orElse(List.of());
        List<Host> hosts =
                withName(followed.name()).stream()
                        .filter(it -> !others.contains(it.peer()))
                        .toList();
        return hosts.size() == 1 ? Optional.of(hosts.getFirst()) : Optional.empty();
    }

    private PeerHosts withSameNamePeers(PeerId peer, List<PeerId> others) {
        if (others.equals(sameNamePeers.getOrDefault(peer, List.of()))) {
            return this;
        }
        return new PeerHosts(
                self,
                byPeer,
                byName,
                others.isEmpty() ? sameNamePeers.minus(peer) : sameNamePeers.plus(peer, others));
    }

    /// {@return all hosts that have a name}
    public List<Host> withName(String name) {
        return byName.getOrDefault(name, List.of());
    }

    private PeerHosts plus(Host host) {
        PMap<String, List<Host>> names = byName;
        for (String name : host.names()) {
            List<Host> hosts = Stream.concat(withName(name).stream(), Stream.of(host)).toList();
            names = names.plus(name, hosts);
        }
        return new PeerHosts(self, byPeer.plus(host.peer(), host), names, sameNamePeers);
    }

    private PeerHosts minus(Host host) {
        PMap<String, List<Host>> names = byName;
        for (String name : host.names()) {
            List<Host> rest = withName(name).stream().filter(it -> !it.equals(host)).toList();
            names = rest.isEmpty() ? names.minus(name) : names.plus(name, rest);
        }
        return new PeerHosts(self, byPeer.minus(host.peer()), names, sameNamePeers);
    }
}
