package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.Gatekeeper;
import io.epmesh.addon.relay.proxy.RelayLimits;
import io.epmesh.base.system.ClientProcess;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.core.lookup.Resolver;
import io.epmesh.epmd.nodes.RegistrationHolder.Connection;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.table.NameTable;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Decides which cables may carry TLS, and logs the cables that the relay refuses. It checks one
/// cable at a time on the thread `gatekeeper`. If its queue is full, the cable is refused.
///
/// The relay cannot tell a TLS node from any other TLS server, and any local program can register
/// any port. So TLS may reach a port of this host only if the operator has named the port in a
/// mapping or `static-port` rule, or if the process that listens there has registered it. That is
/// checked for each cable, since another process may take the port. Ports of other hosts cannot be
/// checked from here, and are allowed.
final class CableGatekeeper implements Gatekeeper, AutoCloseable {
    private final Resolver resolver;
    private final Supplier<NameTable> table;
    private final boolean isLocalOnly;
    private final LimitedLog refusals =
            new LimitedLog(System.getLogger(CableGatekeeper.class.getName()), Level.WARNING);
    private final LimitedLog overloads =
            new LimitedLog(System.getLogger(CableGatekeeper.class.getName()), Level.WARNING);
    private final Map<Limit, Long> resets = new ConcurrentHashMap<>();
    private final ThreadPoolExecutor executor =
            new ThreadPoolExecutor(
                    0,
                    1,
                    30,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(RelayLimits.DEFAULTS.cables()),
                    task -> Thread.ofPlatform().name("gatekeeper").daemon().unstarted(task));

    private volatile Function<NodeName, Optional<Connection>> registrations = _ -> Optional.empty();

    /// @param isLocalOnly whether other hosts cannot look up nodes, and so need no cables
    CableGatekeeper(Resolver resolver, Supplier<NameTable> table, boolean isLocalOnly) {
        this.resolver = resolver;
        this.table = table;
        this.isLocalOnly = isLocalOnly;
    }

    /// Sets the function that queries the EPMD server. The constructor cannot take it, because that
    /// server starts after the relay.
    ///
    /// @param connections finds the connection that holds a registration; may block
    void attach(Function<NodeName, Optional<Connection>> connections) {
        registrations = connections;
    }

    @Override
    public boolean admits(InetAddress client) {
        if (!isLocalOnly || OwnAddresses.contains(client)) {
            return true;
        }
        refusals.log(
                "relay: refused a connection from %s, because epmd-allow is local"
                        .formatted(client.getHostAddress()));
        return false;
    }

    @Override
    public CompletionStage<Boolean> allowsTls(String target, InetSocketAddress address) {
        try {
            return CompletableFuture.supplyAsync(() -> allows(target, address), executor);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(false);
        }
    }

    private boolean allows(String target, InetSocketAddress address) {
        return !OwnAddresses.contains(address.getAddress())
                || FullName.read(target)
                        .filter(node ->
                                isNamedByOperator(node, address.getPort())
                                        || isRegisteredByListener(node, address))
                        .isPresent();
    }

    private boolean isNamedByOperator(FullName node, int port) {
        NameTable now = table.get();
        Stream<NodeEntry> winner = resolver.entry(node.toString(), now).stream();
        return Stream.concat(winner, now.mappingsHere(node.name()).stream())
                .filter(entry -> entry.port() == port)
                .anyMatch(entry ->
                        switch (entry.source()) {
                            case STATIC -> true;
                            case MAPPING -> OwnAddresses.containsLiteral(entry.address());
                            case LIVE, ADOPTED -> false;
                        });
    }

    /// Whether the process that listens at the address also holds the node's EPMD registration.
    /// False after a restart of the peer, until the node has registered again.
    private boolean isRegisteredByListener(FullName node, InetSocketAddress address) {
        return registrations
                .apply(new NodeName(node.name()))
                .filter(it -> ClientProcess.listensAt(it.client(), it.server(), address))
                .isPresent();
    }

    @Override
    public void refused(String source, String target, Refusal why) {
        String reason =
                switch (why) {
                    case SOURCE_IS_NO_NODE -> "it did not begin with Erlang's handshake";
                    case TARGET_IS_NO_NODE -> "the port did not answer as an Erlang node";
                    case TLS_NOT_ALLOWED ->
                            "it uses TLS, and the process at the port does not hold the"
                                    + " registration. If that is a node, map it with 'epmesh"
                                    + " add-node'";
                };
        refusals.log("relay: refused a cable from %s to %s: %s".formatted(source, target, reason));
    }

    @Override
    public void exceeded(Limit limit, String connection) {
        resets.merge(limit, 1L, Long::sum);
        String reason =
                switch (limit) {
                    case CABLES ->
                            "the limit of %d cables is reached. 'epmesh cables' lists them"
                                    .formatted(RelayLimits.DEFAULTS.cables());
                    case MEMORY ->
                            "the memory for cables is used up, and this one held the most."
                                    + " Raise -Xmx in EPMESH_JAVA_OPTIONS";
                };
        overloads.log("relay: reset %s: %s".formatted(connection, reason));
    }

    /// How many connections were reset at a limit.
    long resets(Limit limit) {
        return resets.getOrDefault(limit, 0L);
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
