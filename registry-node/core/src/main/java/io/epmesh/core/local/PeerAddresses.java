package io.epmesh.core.local;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PublishedNode;
import io.epmesh.names.table.NameTable;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// The addresses of all hosts with a peer: those that peers advertise, gossip on, or list among
/// their host names. Dead peers count until they are reaped, because their nodes may still run.
/// Peers that left do not count. Thread-safe.
public final class PeerAddresses {
    private final Supplier<NameTable> table;
    private volatile Known known = new Known(HashTreePMap.empty(), Set.of());

    /// The cached addresses.
    ///
    /// @param from the peer descriptions from which `addresses` was computed. Changes to nodes
    ///   leave this map the same, and so keep the cache valid
    private record Known(PMap<PeerId, PeerDescription> from, Set<InetAddress> addresses) {}

    public PeerAddresses(Supplier<NameTable> table) {
        this.table = table;
    }

    @SuppressWarnings("ReferenceEquality") // fast; an equal copy only causes a rebuild
    public boolean contains(InetAddress address) {
        PMap<PeerId, PeerDescription> descriptions = table.get().descriptions();
        if (known.from() != descriptions) {
            known =
                    new Known(
                            descriptions,
                            descriptions.values().stream()
                                    .flatMap(peer -> of(peer).stream())
                                    .collect(Collectors.toUnmodifiableSet()));
        }
        return known.addresses().contains(address);
    }

    /// Like [#of], with the addresses that the host has in networks which its peer does not use.
    public static Stream<InetAddress> inAllNetworks(PeerDescription peer) {
        Stream<String> others =
                Stream.concat(peer.addresses().stream(), peer.otherAddresses().stream());
        return Stream.concat(of(peer).stream(), others.flatMap(it -> Addresses.parse(it).stream()));
    }

    /// Whether this host reaches another peer's host in a second network, which it does from
    /// another source address. An address that both have, as that of `docker0`, does not count. The
    /// client's `epmesh_network` has the same rule, for callers that can see the routes.
    public static boolean sharesSecondNetwork(PeerDescription peer) {
        Optional<InetAddress> listed = Addresses.parse(peer.advertise().getFirst());
        Optional<InetAddress> usual = listed.flatMap(OwnAddresses::sourceTo);
        return !usual.equals(listed)
                && peer.otherAddresses().stream()
                        .flatMap(it -> Addresses.parse(it).stream())
                        .filter(it -> listed.filter(it.getClass()::isInstance).isPresent())
                        .map(it -> OwnAddresses.sourceTo(it).filter(source -> !source.equals(it)))
                        .anyMatch(source -> source.isPresent() && !source.equals(usual));
    }

    /// Whether a node has registered from a container, at a peer whose relay leads there.
    public static boolean isBehindRelay(String registeredAddress, PeerDescription owner) {
        return owner.relayPort() != 0
                && Addresses.parse(registeredAddress)
                        .filter(it -> !of(owner).contains(it))
                        .isPresent();
    }

    /// The address at which other peers connect to a node. An address in the node's name is used
    /// only if its host really has that address. Otherwise any user could make the peers connect
    /// anywhere by choosing a node name.
    public static String addressForPeers(PublishedNode node, PeerDescription owner) {
        return namedHostAddress(node, owner)
                .map(InetAddress::getHostAddress)
                .orElseGet(() -> node.registeredAddress(owner));
    }

    public static Optional<InetAddress> namedHostAddress(
            PublishedNode node, PeerDescription owner) {
        return node.namedAddress().filter(it -> of(owner).contains(it));
    }

    /// The addresses of one peer's host.
    public static Set<InetAddress> of(PeerDescription peer) {
        return Stream.of(
                        peer.advertise().stream(),
                        peer.hosts().stream(),
                        Stream.of(peer.gossipHost()))
                .flatMap(texts -> texts)
                .flatMap(text -> Addresses.parse(text).stream())
                .collect(Collectors.toUnmodifiableSet());
    }
}
