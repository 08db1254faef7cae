package io.epmesh.cli.session;

import io.epmesh.api.config.HostFacts;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.cli.command.EndpointArgument;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// The peers that a command can ask. This host's own come first, as in the Erlang client.
///
/// @param own the peers on this host
/// @param all the peers of `EPMESH_PEER`, in the order of the list
record PeerList(List<EndpointArgument> own, List<EndpointArgument> all) {
    /// Finds this host's peers: those that the list names, or else the one that runs at the EPMD
    /// port. DNS may be silent, so a name is resolved only if a peer of this host runs at another
    /// port than that, and only until that peer's name is found.
    ///
    /// @param resolver returns the address of a host name
    /// @param runsAt whether a peer runs at a port of this host. At the EPMD port, it must be set
    ///   up for a mesh
    static PeerList ofRunning(
            List<EndpointArgument> all,
            int epmdPort,
            Function<String, Optional<String>> resolver,
            IntPredicate runsAt) {
        List<EndpointArgument> known = all.stream().filter(it -> isKnownAsOwn(host(it))).toList();
        if (!known.isEmpty()) {
            return new PeerList(known, all);
        }
        List<EndpointArgument> found = new ArrayList<>();
        for (EndpointArgument peer : all) {
            int port = peer.port().orElseThrow();
            if (port != epmdPort
                    && found.stream().noneMatch(it -> it.port().equals(peer.port()))
                    && Addresses.parseLenient(host(peer)).isEmpty()
                    && runsAt.test(port)
                    && resolvesToOwn(host(peer), resolver)) {
                found.add(peer);
            }
        }
        if (found.isEmpty() && runsAt.test(epmdPort)) {
            found.add(new EndpointArgument(Optional.empty(), Optional.of(epmdPort)));
        }
        return new PeerList(List.copyOf(found), all);
    }

    /// If no peer runs on this host, finds the listed ones that belong to it but are down.
    PeerList orStopped(Function<String, Optional<String>> resolver) {
        return own.isEmpty() && all.size() > 1
                ? new PeerList(all.stream().filter(it -> isOwn(it, resolver)).toList(), all)
                : this;
    }

    /// Whether a peer is on this host. Its name is resolved if that is needed.
    static boolean isOwn(EndpointArgument peer, Function<String, Optional<String>> resolver) {
        return isKnownAsOwn(host(peer)) || resolvesToOwn(host(peer), resolver);
    }

    /// The peers that a node of this host would use.
    List<EndpointArgument> ownOrAll() {
        return own.isEmpty() ? all : own;
    }

    List<EndpointArgument> ownFirst() {
        return Stream.concat(own.stream(), all.stream()).distinct().toList();
    }

    static String host(EndpointArgument peer) {
        return peer.host().orElseGet(LocalPeer::loopback);
    }

    private static boolean isKnownAsOwn(String host) {
        return OwnAddresses.containsLiteral(host) || HostFacts.readNames().contains(host);
    }

    private static boolean resolvesToOwn(String host, Function<String, Optional<String>> resolver) {
        return resolver.apply(host).filter(OwnAddresses::containsLiteral).isPresent();
    }
}
