package io.epmesh.node.dns;

import com.github.benmanes.caffeine.cache.Cache;
import io.epmesh.epmd.EpmdClient;
import io.epmesh.epmd.EpmdResult;
import io.epmesh.epmd.NamedPort;
import io.epmesh.node.local.HostAliases;
import io.epmesh.node.naming.NodeEntry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/// Decides where the name of a host without a peer leads: to the host if an epmd there knows its
/// mapped nodes, otherwise to an alias, and so through the relay. Thread-safe.
final class MappedHosts {
    /// Erlang's resolver gives a server 666 ms before it asks the next one.
    private static final Duration EPMD_TIMEOUT = Duration.ofMillis(500);

    private final HostAliases aliases;
    private final int epmdPort;
    private final Cache<List<NodeEntry>, Boolean> direct = Resolver.shortMemory();

    /// @param epmdPort of all hosts
    MappedHosts(HostAliases aliases, int epmdPort) {
        this.aliases = aliases;
        this.epmdPort = epmdPort;
    }

    /// Blocks while it asks the host.
    InetAddress address(HostNames.Mapped host) {
        List<NodeEntry> nodes = host.nodes();
        return DomainNames.literal(nodes.getFirst().address())
                .filter(address -> direct.get(nodes, _ -> isDirect(address, nodes)))
                .orElseGet(() -> aliases.of(nodes.getFirst().node().host()));
    }

    private boolean isDirect(InetAddress address, List<NodeEntry> nodes) {
        EpmdClient epmd = new EpmdClient(new InetSocketAddress(address, epmdPort), EPMD_TIMEOUT);
        return nodes.size() < HostNames.SAMPLE
                && nodes.stream().map(NodeEntry::address).distinct().count() == 1
                && epmd.names() instanceof EpmdResult.Listed(int _, List<NamedPort> listed)
                && nodes.stream().allMatch(node -> isListed(node, listed));
    }

    private static boolean isListed(NodeEntry node, List<NamedPort> listed) {
        return listed.stream()
                .anyMatch(it ->
                        it.port() == node.port() && it.name().value().equals(node.node().name()));
    }
}
