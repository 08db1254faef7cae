package io.epmesh.core.lookup;

import io.epmesh.api.config.HostAliases;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.core.local.LocalNodes;
import io.epmesh.names.PublishedNode;
import io.epmesh.names.table.NameLookup;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/// What the [Resolver] reads about this host besides the name table. Any thread may call these
/// functions, and none blocks.
///
/// @param entries the entries of this host's nodes, which may be newer than the table
/// @param nodes the same nodes with the addresses they listen on, by short name
/// @param aliases the host without an epmd that a loopback address stands for
/// @param isOwn whether an address belongs to this host. It takes system calls, so test it last
/// @param hasPathTo whether this host has a network path to an address. It takes system calls too
/// @param mayReadMesh whether a client on another host may look up full names
public record ThisHost(
        NameLookup.Own entries,
        Function<String, Optional<PublishedNode>> nodes,
        Function<InetAddress, Optional<String>> aliases,
        Predicate<InetAddress> isOwn,
        Predicate<InetAddress> hasPathTo,
        Predicate<InetAddress> mayReadMesh) {
    public static ThisHost of(
            LocalNodes nodes, HostAliases aliases, Predicate<InetAddress> mayReadMesh) {
        return new ThisHost(
                nodes::entry,
                nodes::find,
                aliases::hostAt,
                OwnAddresses::contains,
                OwnAddresses::hasRouteTo,
                mayReadMesh);
    }
}
