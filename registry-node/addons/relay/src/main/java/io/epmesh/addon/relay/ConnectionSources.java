package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.SourceFinder;
import io.epmesh.base.system.ClientProcess;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.core.local.PeerAddresses;
import io.epmesh.names.PublishedNode;
import io.epmesh.names.table.NameTable;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Finds the node that opened a connection if the handshake does not show it, as with TLS. A node
/// of this host is found by the connecting process, which also listens on the node's distribution
/// port. For another host, its relay is asked. Handles one request at a time on the thread
/// `sources`. If its queue is full, the source stays unknown.
public final class ConnectionSources implements SourceFinder, AutoCloseable {
    private static final int MAX_QUEUED = 64;

    private final Supplier<Collection<PublishedNode>> nodes;
    private final Function<String, CompletionStage<Void>> learnName;
    private final Map<InetAddress, List<String>> meshNames;
    private final Supplier<NameTable> table;
    private final ThreadPoolExecutor executor =
            new ThreadPoolExecutor(
                    1,
                    1,
                    0,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(MAX_QUEUED),
                    task -> Thread.ofPlatform().name("sources").daemon().unstarted(task));

    /// Creates a finder over this host's nodes.
    ///
    /// @param nodes this host's registered nodes
    /// @param meshNames the names of the mesh host (a host part that nodes on all hosts share), by
    ///   the local address to which they resolve
    /// @param table has the addresses of the other peers
    /// @param learnName probes a node for its full name, unless that was already done
    public ConnectionSources(
            Supplier<Collection<PublishedNode>> nodes,
            Function<String, CompletionStage<Void>> learnName,
            Map<InetAddress, List<String>> meshNames,
            Supplier<NameTable> table) {
        this.nodes = nodes;
        this.learnName = learnName;
        this.meshNames = meshNames;
        this.table = table;
    }

    @Override
    public Optional<InetSocketAddress> relayOf(InetAddress client) {
        NameTable now = table.get();
        return OwnAddresses.contains(client)
                ? Optional.empty()
                : TargetLocator.trunks(now).entrySet().stream()
                        .filter(trunk ->
                                now.description(trunk.getKey())
                                        .filter(peer -> PeerAddresses.of(peer).contains(client))
                                        .isPresent())
                        .map(Map.Entry::getValue)
                        .findFirst();
    }

    @Override
    public CompletionStage<Optional<String>> find(
            InetSocketAddress client, InetSocketAddress server) {
        try {
            return CompletableFuture.supplyAsync(() -> findByProcess(client, server), executor);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }

    private Optional<String> findByProcess(InetSocketAddress client, InetSocketAddress server) {
        List<PublishedNode> here =
                nodes.get().stream()
                        .filter(node ->
                                node.address().map(OwnAddresses::containsLiteral).orElse(true))
                        .toList();
        Set<Integer> ports =
                ClientProcess.listeningPorts(
                        client,
                        server,
                        here.stream().map(PublishedNode::port).collect(Collectors.toSet()));
        List<PublishedNode> listening =
                here.stream().filter(node -> ports.contains(node.port())).toList();
        return listening.size() == 1
                ? Optional.of(name(probed(listening.getFirst()), server.getAddress()))
                : Optional.empty();
    }

    /// Returns the node after probing it for its full name, since a new node may connect before its
    /// first probe. Blocks for at most a second.
    private PublishedNode probed(PublishedNode node) {
        if (!node.isHostAssumed()) {
            return node;
        }
        String name = node.shortName();
        learnName.apply(name).toCompletableFuture().join();
        return nodes.get().stream()
                .filter(it -> it.shortName().equals(name) && it.port() == node.port())
                .findFirst()
                .orElse(node);
    }

    /// The node's full name as the source of a cable. If its host part is only assumed and it
    /// connected to an address of the mesh host, it gets the mesh host's name as its host part, as
    /// in lookups.
    private String name(PublishedNode node, InetAddress connectedTo) {
        List<String> names = meshNames.getOrDefault(connectedTo, List.of());
        return node.isHostAssumed() && !names.isEmpty()
                ? node.shortName() + "@" + names.getFirst()
                : node.fullName().toString();
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
