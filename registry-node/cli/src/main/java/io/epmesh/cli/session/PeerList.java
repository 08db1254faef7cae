package io.epmesh.cli.session;

import io.epmesh.api.config.HostFacts;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.cli.command.EndpointArgument;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The peers of `EPMESH_PEER`, of which those on this host have priority, as in the Erlang client.
///
/// @param own the peers on this host, in the order of the list
/// @param all all peers, in the order of the list
record PeerList(List<EndpointArgument> own, List<EndpointArgument> all) {
    /// Finds this host's peers, whether they run or not. Names are resolved only if the choice
    /// depends on that.
    ///
    /// @param resolver returns the address of a host name
    static PeerList of(List<EndpointArgument> all, Function<String, Optional<String>> resolver) {
        return find(all, (peer, _) -> resolvesToOwn(host(peer), resolver));
    }

    /// Like [#of], but resolves a name only if a peer of this host runs at its port, and only until
    /// that peer's name is found. DNS may be silent.
    ///
    /// @param runsHere whether a peer of this host runs at a listed peer's port
    static PeerList ofRunning(
            List<EndpointArgument> all,
            Function<String, Optional<String>> resolver,
            Predicate<EndpointArgument> runsHere) {
        return find(
                all,
                (peer, found) ->
                        found.stream().noneMatch(it -> it.port().equals(peer.port()))
                                && Addresses.parseLenient(host(peer)).isEmpty()
                                && runsHere.test(peer)
                                && resolvesToOwn(host(peer), resolver));
    }

    /// @param isOwn whether a peer is on this host, given those that were found before it
    private static PeerList find(
            List<EndpointArgument> all,
            BiPredicate<EndpointArgument, List<EndpointArgument>> isOwn) {
        if (all.size() == 1) {
            return new PeerList(List.of(), all);
        }
        List<EndpointArgument> known = all.stream().filter(it -> isKnownAsOwn(host(it))).toList();
        if (!known.isEmpty()) {
            return new PeerList(known, all);
        }
        List<EndpointArgument> found = new ArrayList<>();
        for (EndpointArgument peer : all) {
            if (isOwn.test(peer, found)) {
                found.add(peer);
            }
        }
        return new PeerList(List.copyOf(found), all);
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
        return peer.host().orElseGet(PeerOptions::loopback);
    }

    private static boolean isKnownAsOwn(String host) {
        return OwnAddresses.containsLiteral(host) || HostFacts.readNames().contains(host);
    }

    private static boolean resolvesToOwn(String host, Function<String, Optional<String>> resolver) {
        return resolver.apply(host).filter(OwnAddresses::containsLiteral).isPresent();
    }
}
