package io.epmesh.cli.session;

import io.epmesh.api.config.HostFacts;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.cli.command.EndpointArgument;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The peers of `EPMESH_PEER`, of which those on this host have priority, as in the Erlang client.
///
/// @param own the peers on this host, in the order of the list
/// @param all all peers, in the order of the list
record PeerList(List<EndpointArgument> own, List<EndpointArgument> all) {
    /// Finds this host's peers. Names are resolved only if the choice depends on that.
    ///
    /// @param resolver returns the address of a host name
    /// @param mayBeOwn whether a peer's name is worth resolving
    static PeerList of(
            List<EndpointArgument> all,
            Function<String, Optional<String>> resolver,
            Predicate<EndpointArgument> mayBeOwn) {
        if (all.size() == 1) {
            return new PeerList(List.of(), all);
        }
        List<EndpointArgument> own = all.stream().filter(it -> isKnownAsOwn(host(it))).toList();
        if (own.isEmpty()) {
            own =
                    all.stream()
                            .filter(mayBeOwn)
                            .filter(it -> resolvesToOwn(host(it), resolver))
                            .toList();
        }
        return new PeerList(own, all);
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
