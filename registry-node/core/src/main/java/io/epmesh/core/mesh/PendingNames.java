package io.epmesh.core.mesh;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.core.local.LocalNodes;
import io.epmesh.core.local.NameWaits;
import io.epmesh.epmd.client.EpmdClient;
import io.epmesh.epmd.nodes.NodeTimes;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.FullName;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.table.NameLookup;
import io.epmesh.names.table.NameTable;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Delays the lookup of an unknown full name while it may belong to a new node whose host part is
/// not verified yet. Thread-safe.
///
/// A node of this host is probed through [NameWaits]. For a node of another host, the same lookup
/// is sent to that host's EPMD port, which prompts the peer there to probe the node. The reply is
/// ignored, and the result arrives through gossip. So the node is also found, a little later, if
/// that port is closed.
public final class PendingNames {

    /// The limit on concurrent lookups sent to other peers. A peer that is not prompted still
    /// probes its new node by itself, after a second.
    private static final int MAX_PROMPTS = 8;

    private static final int MAX_REMEMBERED = 4_096;

    private final ReplicatedMesh.Published published;
    private final NameLookup.Own own;
    private final Function<String, CompletableFuture<Void>> askHere;
    private final UnaryOperator<CompletableFuture<Void>> limit;
    private final Semaphore prompts = new Semaphore(MAX_PROMPTS);

    /// Lookups share one wait for each node, so a node that never answers delays them only once.
    private final Cache<RemoteNode, CompletableFuture<Void>> waits =
            Caffeine.newBuilder().maximumSize(MAX_REMEMBERED).executor(Runnable::run).build();

    private record RemoteNode(PeerId owner, String name, Instant since) {}

    public PendingNames(
            ReplicatedMesh.Published published,
            LocalNodes nodes,
            NameWaits here,
            Deadlines deadlines) {
        this(
                published,
                nodes::entry,
                here::missed,
                wait ->
                        wait.completeOnTimeout(
                                null,
                                deadlines.of(NodeTimes.LOOKUP).toMillis(),
                                TimeUnit.MILLISECONDS));
    }

    /// @param askHere see [NameWaits#missed]
    /// @param limit completes a wait when its time is over
    PendingNames(
            ReplicatedMesh.Published published,
            NameLookup.Own own,
            Function<String, CompletableFuture<Void>> askHere,
            UnaryOperator<CompletableFuture<Void>> limit) {
        this.published = published;
        this.own = own;
        this.askHere = askHere;
        this.limit = limit;
    }

    /// Implements [Mesh#pendingName].
    public Optional<CompletionStage<Void>> await(String text) {
        FullName node = text.contains("@") ? FullName.read(text).orElse(null) : null;
        // If the host part is a peer's host name, the lookup finds the node without a probe.
        if (node == null || isFound(node) || isHostOfAPeer(node.host())) {
            return Optional.empty();
        }
        List<CompletableFuture<Void>> answers =
                Stream.concat(Stream.of(askHere.apply(node.name())), askElsewhere(node))
                        .filter(answer -> !answer.isDone())
                        .toList();
        if (answers.isEmpty()) {
            return Optional.empty();
        }
        CompletableFuture<Void> settled =
                CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new));
        for (CompletableFuture<Void> answer : answers) {
            var _ =
                    answer.thenRun(() -> {
                        if (isFound(node)) {
                            settled.complete(null);
                        }
                    });
        }
        return Optional.of(limit.apply(settled));
    }

    /// Whether a current or remembered peer has this host name. Without the remembered peers, a
    /// lookup of one of their nodes just after a restart would wait for unrelated nodes with the
    /// same short name.
    private boolean isHostOfAPeer(String host) {
        return table().peerOfHost(host).isPresent()
                || published.absentSavedPeers().stream()
                        .anyMatch(peer -> peer.description().hosts().contains(host));
    }

    private boolean isFound(FullName node) {
        return new NameLookup(table(), own).full(node).isPresent();
    }

    private Stream<CompletableFuture<Void>> askElsewhere(FullName wanted) {
        NameTable table = table();
        return table.descriptions().keySet().stream()
                .filter(peer -> !peer.equals(table.snapshot().self()))
                .flatMap(peer ->
                        table
                                .awaitingProbe(peer, wanted.name())
                                .map(it -> new RemoteNode(peer, it.name(), it.since()))
                                .stream())
                .map(node -> waits.get(node, _ -> ask(node, wanted)));
    }

    private CompletableFuture<Void> ask(RemoteNode node, FullName wanted) {
        CompletableFuture<Void> answered = limit.apply(new CompletableFuture<>());
        Runnable check =
                () -> {
                    if (table().awaitingProbe(node.owner(), node.name()).isEmpty()) {
                        answered.complete(null);
                    }
                };
        var _ = answered.thenRun(published.onChange(check));
        check.run();
        table().description(node.owner()).ifPresent(owner -> prompt(owner, wanted));
        return answered;
    }

    private void prompt(PeerDescription owner, FullName wanted) {
        Optional<InetAddress> address = Addresses.parse(owner.advertise().getFirst());
        String name = wanted.toString();
        if (address.isEmpty()
                || name.length() > NodeName.MAX_CODE_POINTS
                || !prompts.tryAcquire()) {
            return;
        }
        InetSocketAddress server = new InetSocketAddress(address.get(), owner.epmdPort());
        Thread.ofVirtual()
                .name("prompt")
                .start(() -> {
                    try {
                        var _ = new EpmdClient(server, NodeTimes.LOOKUP).lookup(new NodeName(name));
                    } finally {
                        prompts.release();
                    }
                });
    }

    private NameTable table() {
        return published.history().table();
    }
}
