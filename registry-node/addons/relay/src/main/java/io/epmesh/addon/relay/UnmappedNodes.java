package io.epmesh.addon.relay;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.epmesh.addon.relay.proxy.Target;
import io.epmesh.base.network.Addresses;
import io.epmesh.core.lookup.HostNodes;
import io.epmesh.epmd.client.EpmdClient;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.handshake.HandshakeResult;
import io.epmesh.epmd.protocol.NamedPort;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.table.NameTable;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Gatherers;

/// Finds the unmapped nodes of a remote host that has mappings but no peer. This peer answers EPMD
/// lookups for such a host, so it passes unknown names on to the epmd at the mappings' address.
/// Thread-safe; no method blocks.
///
/// That address may belong to a gateway, which forwards the mapped ports and has its own nodes. So
/// the epmd is trusted only while it lists a mapped node at the mapped port. Otherwise each node
/// must confirm its full name in a handshake, and a node that may not be probed or withholds its
/// name is not found.
///
/// The search runs only if all the host's mappings lead to one address without a peer.
final class UnmappedNodes {
    /// The timeout of one request to the remote epmd. Two requests and a handshake must fit into
    /// the 7 s that Erlang allows for setting up a connection.
    static final Duration EPMD_TIMEOUT = Duration.ofSeconds(1);

    /// The limit on concurrent searches. A search over the limit finds nothing.
    private static final int MAX_SEARCHES = 64;

    /// The most nodes that one listing probes for their full names.
    private static final int MAX_ASKED = 64;

    private static final int MAX_ASKED_AT_ONCE = 8;

    private final Duration timeout;
    private final Predicate<InetAddress> hasPeer;
    private final Predicate<PortInfo> mayProbe;
    private final BiFunction<InetSocketAddress, Integer, CompletionStage<HandshakeResult>> ask;
    private final Semaphore searches = new Semaphore(MAX_SEARCHES);

    /// The addresses of nodes that refused a handshake. They are not probed again for a minute,
    /// because they may log each attempt.
    private final Cache<InetSocketAddress, HandshakeResult> declined =
            Caffeine.newBuilder()
                    .executor(Runnable::run)
                    .maximumSize(4_096)
                    .expireAfterWrite(Duration.ofMinutes(1))
                    .build();

    /// A host whose mappings all lead to one address, and the epmd there.
    private record Host(String name, List<NodeEntry> mapped, EpmdClient epmd) {
        List<NamedPort> names() {
            return epmd.names() instanceof EpmdResult.Listed listed ? listed.names() : List.of();
        }

        boolean hasMappedNodeIn(List<NamedPort> names) {
            return names.stream().anyMatch(this::isMapped);
        }

        private boolean isMapped(NamedPort listed) {
            String node = listed.name().value();
            return mapped.stream()
                    .anyMatch(it -> it.port() == listed.port() && it.node().name().equals(node));
        }

        Optional<PortInfo> port(NodeName node) {
            return epmd.lookup(node) instanceof EpmdResult.Found(_, PortInfo info)
                            && info.port() != 0
                    ? Optional.of(info)
                    : Optional.empty();
        }

        InetSocketAddress at(PortInfo node) {
            return new InetSocketAddress(epmd.server().getAddress(), node.port());
        }

        /// The node's full name on this host; empty if the mesh has an entry of that name, which
        /// takes precedence.
        Optional<FullName> unmapped(NodeName node, NameTable table) {
            return FullName.read(node.value() + "@" + name)
                    .filter(it -> table.lookup(it).isEmpty());
        }
    }

    /// @param timeout for each request to an epmd
    /// @param hasPeer whether the mesh knows the nodes at an address; such an address is left alone
    /// @param mayProbe whether this peer may connect to a node, to ask who it is
    /// @param ask see [io.epmesh.epmd.handshake.DistributionHandshake#ask]
    UnmappedNodes(
            Duration timeout,
            Predicate<InetAddress> hasPeer,
            Predicate<PortInfo> mayProbe,
            BiFunction<InetSocketAddress, Integer, CompletionStage<HandshakeResult>> ask) {
        this.timeout = timeout;
        this.hasPeer = hasPeer;
        this.mayProbe = mayProbe;
        this.ask = ask;
    }

    /// Looks up one node. The result always goes through the relay, because the client connects to
    /// the host's loopback alias instead of its real address.
    CompletionStage<Route> lookup(NodeName name, String hostName, NameTable table) {
        Optional<Host> host = host(hostName, table);
        Optional<FullName> node = host.flatMap(it -> it.unmapped(name, table));
        Route unknown = Route.UNKNOWN;
        return node.isEmpty()
                ? CompletableFuture.completedFuture(unknown)
                : search(() -> locate(host.get(), name, node.get()).orElse(unknown), unknown);
    }

    private Optional<Route> locate(Host host, NodeName name, FullName node) {
        return host.port(name)
                .filter(it -> host.hasMappedNodeIn(host.names()) || givesName(host, it, node))
                .map(it -> new Route.ViaRelay(node, new Target.Direct(List.of(host.at(it))), it));
    }

    /// Lists the nodes that [#lookup] finds; empty if there is no epmd to ask.
    Optional<CompletionStage<List<NamedPort>>> names(String hostName, NameTable table) {
        return host(hostName, table).map(host -> search(() -> list(host, table), List.of()));
    }

    private List<NamedPort> list(Host host, NameTable table) {
        List<NamedPort> all = host.names();
        List<NamedPort> unmapped =
                all.stream().filter(it -> host.unmapped(it.name(), table).isPresent()).toList();
        if (host.hasMappedNodeIn(all)) {
            return unmapped;
        }
        return unmapped.stream()
                .limit(MAX_ASKED)
                .gather(
                        Gatherers.mapConcurrent(
                                MAX_ASKED_AT_ONCE, it -> confirmed(host, it.name())))
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<NamedPort> confirmed(Host host, NodeName name) {
        return host.port(name)
                .filter(it -> givesName(host, it, new FullName(name.value(), host.name())))
                .map(it -> new NamedPort(name, it.port()));
    }

    private boolean givesName(Host host, PortInfo info, FullName node) {
        InetSocketAddress address = host.at(info);
        if (!mayProbe.test(info) || declined.getIfPresent(address) != null) {
            return false;
        }
        HandshakeResult result;
        try {
            result = ask.apply(address, info.highestVersion()).toCompletableFuture().join();
        } catch (RejectedExecutionException peerIsStopping) {
            return false;
        }
        if (result.isLogged()) {
            declined.put(address, result);
        }
        return result instanceof HandshakeResult.Identified found
                && found.fullName().equals(node.toString());
    }

    private Optional<Host> host(String name, NameTable table) {
        List<NodeEntry> mapped = HostNodes.mappings(table, name);
        if (mapped.stream().map(NodeEntry::address).distinct().count() != 1) {
            return Optional.empty();
        }
        Optional<Integer> port =
                table.description(table.snapshot().self()).map(it -> it.epmdPort());
        return Addresses.parseRemote(mapped.getFirst().address())
                .filter(hasPeer.negate())
                .flatMap(address -> port.map(it -> new InetSocketAddress(address, it)))
                .map(epmd -> new Host(name, mapped, new EpmdClient(epmd, timeout)));
    }

    private <T> CompletionStage<T> search(Supplier<T> blocking, T ifBusy) {
        if (!searches.tryAcquire()) {
            return CompletableFuture.completedFuture(ifBusy);
        }
        return CompletableFuture.supplyAsync(
                        blocking, task -> Thread.ofVirtual().name("unmapped").start(task))
                .whenComplete((_, _) -> searches.release());
    }
}
