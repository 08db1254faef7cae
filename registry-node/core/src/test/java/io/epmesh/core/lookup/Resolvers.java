package io.epmesh.core.lookup;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.StaticPort;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.names.PublishedNode;
import io.epmesh.names.table.NameLookup;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Builds resolvers for the tests of the parts that ask them.
public final class Resolvers {
    private Resolvers() {}

    /// {@return the resolver of h1, without a relay}
    public static Resolver withoutRelay(List<StaticPort> rules, ThisHost host) {
        return new Resolver(() -> "h1", rules, List.of(), host);
    }

    public static Resolver of(Configuration configuration, ThisHost host) {
        return new Resolver(
                () -> configuration.host().names().getFirst(),
                configuration.staticPorts(),
                configuration.relay().meshHosts(),
                host);
    }

    /// {@return a host without aliases, which refuses lookups of full names from other hosts}
    public static ThisHost host(
            NameLookup.Own own, Function<String, Optional<PublishedNode>> nodes) {
        return new ThisHost(
                own, nodes, _ -> Optional.empty(), OwnAddresses::contains, _ -> true, _ -> false);
    }
}
