package io.epmesh.addon.dns.hosts;

import io.epmesh.api.config.HostAliases;
import io.epmesh.base.network.Addresses;
import io.epmesh.core.lookup.HostLocation;
import io.epmesh.core.lookup.HostNodes;
import io.epmesh.epmd.client.EpmdClient;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.protocol.NamedPort;
import io.epmesh.names.NodeEntry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Resolves the name of a host that runs no peer, and is known only from manually added node
/// mappings. If an epmd on that host knows the mapped nodes, the name resolves to the host's
/// address. Otherwise it gets a loopback alias in `hosts.forward`, so that connections go through
/// this peer's relay. Thread-safe.
///
/// @param epmdPort the EPMD port, which is the same on all hosts
public record MappedHosts(HostAliases aliases, int epmdPort) {
    private static final Duration EPMD_TIMEOUT = Duration.ofMillis(500);

    /// Returns the address that the host's name resolves to.
    ///
    /// @param hasEpmd what [#hasEpmd] has found
    InetAddress address(HostLocation.Mapped host, boolean hasEpmd) {
        NodeEntry first = host.nodes().getFirst();
        return Addresses.parseRemote(first.address())
                .filter(_ -> hasEpmd)
                .orElseGet(() -> alias(first.node().host()));
    }

    /// {@return the loopback address that stands for a host}
    ///
    /// @param host as in the names of its nodes
    InetAddress alias(String host) {
        return aliases.of(host);
    }

    /// Whether [#hasEpmd] is worth asking. It is not for a host with [HostNodes#SAMPLE] or more
    /// mapped nodes, which therefore gets an alias.
    static boolean mayHaveEpmd(HostLocation.Mapped host) {
        List<NodeEntry> nodes = host.nodes();
        return nodes.size() < HostNodes.SAMPLE
                && nodes.stream().allMatch(it -> it.address().equals(nodes.getFirst().address()));
    }

    /// Whether an epmd at the mapped address knows all of the host's nodes. Blocks.
    boolean hasEpmd(HostLocation.Mapped host) {
        List<NodeEntry> nodes = host.nodes();
        Optional<InetAddress> address = Addresses.parseRemote(nodes.getFirst().address());
        return address.isPresent()
                && new EpmdClient(new InetSocketAddress(address.get(), epmdPort), EPMD_TIMEOUT)
                                .names()
                        instanceof EpmdResult.Listed(int _, List<NamedPort> listed)
                && nodes.stream().allMatch(node -> isListed(node, listed));
    }

    private static boolean isListed(NodeEntry node, List<NamedPort> listed) {
        return listed.stream()
                .anyMatch(it ->
                        it.port() == node.port() && it.name().value().equals(node.node().name()));
    }
}
