package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.CableListing;
import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.Endpoint;
import io.epmesh.addon.relay.api.Gatekeeper;
import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.addon.relay.api.Policy;
import io.epmesh.addon.relay.api.SourceFinder;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.proxy.ConnectMode;
import io.epmesh.addon.relay.proxy.Handover;
import io.epmesh.addon.relay.proxy.ListenerSpec;
import io.epmesh.addon.relay.proxy.OpenResult;
import io.epmesh.addon.relay.proxy.Relay;
import io.epmesh.addon.relay.proxy.RelayLimits;
import io.epmesh.addon.relay.proxy.Target;
import io.epmesh.addon.relay.proxy.TrunkSettings;
import io.epmesh.api.config.Allowed;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.RelayMode;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.PortRange;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.core.lookup.Resolution;
import io.epmesh.core.lookup.Resolver;
import io.epmesh.core.lookup.StreamPort;
import io.epmesh.epmd.nodes.RegistrationHolder.Connection;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.table.NameTable;
import io.netty.channel.Channel;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/// The relay of a peer, which carries connections between nodes as cables. Thread-safe.
///
/// Some features need a relay even if it is configured off: connections to nodes on hosts without
/// an epmd, connections for clients of a forwarded port, and listing the cables of other relays.
/// For these, a relay without a trunk port starts on first use.
public final class PeerRelay implements AutoCloseable {
    private static final Logger LOG = System.getLogger(PeerRelay.class.getName());

    private final Configuration configuration;
    private final TrunkKey key;
    private final RelayResolver resolver;
    private final Supplier<NameTable> table;
    private final SourceFinder sources;
    private final RelayLimits limits;
    private final CableGatekeeper gatekeeper;
    private final LoopbackGuard guard;
    private final StreamPorts streamPorts = new StreamPorts();
    private final LimitedLog refusedPorts = new LimitedLog(LOG, Level.WARNING);
    private final LimitedLog forwarded = new LimitedLog(LOG, Level.INFO);

    // All three are guarded by this.
    private Optional<Relay> started = Optional.empty();
    private Policy policy = (_, _, _) -> Treatment.OPEN;
    private boolean isClosed;

    /// @param sources finds the node that opened a connection
    public PeerRelay(
            Configuration configuration,
            TrunkKey key,
            Resolver resolver,
            Supplier<NameTable> table,
            SourceFinder sources,
            RelayLimits limits) {
        this.configuration = configuration;
        this.key = key;
        this.resolver = new RelayResolver(resolver, configuration.relay());
        this.table = table;
        this.sources = sources;
        this.limits = limits;
        boolean isLocalOnly =
                configuration.epmd().lookups().equals(Allowed.LOCAL)
                        && configuration.epmd().registrations().equals(Allowed.LOCAL);
        this.gatekeeper = new CableGatekeeper(resolver, table, isLocalOnly);
        this.guard = new LoopbackGuard(configuration.relay().meshHosts());
    }

    /// Opens the trunk port if the relay is configured on. Call it before any other method.
    ///
    /// @throws IOException if it cannot listen on the port; says why in one sentence
    public synchronized void start() throws IOException {
        if (!isOn()) {
            return;
        }
        InetAddress gossip = configuration.gossip().address();
        TrunkSettings trunk =
                new TrunkSettings(
                        new InetSocketAddress(
                                OwnAddresses.contains(gossip) ? gossip : OwnAddresses.loopback(),
                                configuration.relay().port()),
                        key,
                        (target, caller) ->
                                FullName.read(target).flatMap(it -> placeHere(it, caller)));
        started = Optional.of(Relay.start(Optional.of(trunk), key, limits, sources, gatekeeper));
        LOG.log(
                Level.INFO,
                "the relay is on: connections through it end when this peer stops, unless both"
                        + " nodes have the Erlang client");
    }

    private Optional<Target.Direct> placeHere(FullName node, InetAddress caller) {
        return resolver.placeHere(node, table.get())
                .flatMap(it ->
                        OwnAddresses.contains(caller)
                                ? Optional.of(it)
                                : guard.fromOutside(node, it))
                .map(it -> withStreamPort(it, node));
    }

    RelayResolver resolver() {
        return resolver;
    }

    private Route resolve(String node, boolean byLocalNode, InetAddress caller) {
        Route found =
                byLocalNode
                        ? resolver.connect(node, table.get())
                        : resolver.forward(node, table.get());
        return OwnAddresses.contains(caller) ? found : guard.fromOutside(found);
    }

    private Target.Direct withStreamPort(Target.Direct place, FullName node) {
        NameTable before = table.get();
        Target.Direct now = streamPorts.addTo(place, node);
        return new StreamEligibility(node, now, before).isAwaitedHere()
                ? new Target.Direct(
                        now.addresses(),
                        now.streams(),
                        Optional.of(() -> withStreamPort(place, node)))
                : now;
    }

    public StreamPorts streamPorts() {
        return streamPorts;
    }

    /// Connects to a stream port to check that the Erlang client listens there, and records success
    /// for [StreamPorts#isProved].
    ///
    /// @return completes after the check; empty if the port is already verified, or no relay runs
    public Optional<CompletionStage<Void>> prove(StreamPort port) {
        return started()
                .filter(_ -> !streamPorts.isProved(port))
                .map(relay ->
                        relay.answers(port)
                                .thenAccept(answers -> {
                                    if (answers) {
                                        streamPorts.answered(port);
                                    }
                                }));
    }

    /// {@return how the rules would treat a cable now}
    public synchronized Treatment treatment(Optional<String> source, String target) {
        return policy.between(source.orElseGet(this::unknownSource), target, Policy.Span.WHOLE);
    }

    private Target withStreamPort(Route.ViaRelay target) {
        return target.place() instanceof Target.Direct near
                ? withStreamPort(near, target.node())
                : target.place();
    }

    private StreamEligibility eligibility(Route.ViaRelay target) {
        return new StreamEligibility(target.node(), withStreamPort(target), table.get());
    }

    /// Gives the gatekeeper access to the EPMD registrations, which it needs before it can allow
    /// TLS cables to this host's nodes.
    ///
    /// @param connections finds the connection that holds a registration; may block
    public void attach(Function<NodeName, Optional<Connection>> connections) {
        gatekeeper.attach(connections);
    }

    public boolean isOn() {
        return configuration.relay().isOn();
    }

    /// {@return whether nodes with `epmesh_epmd` make all their connections through this relay}
    public boolean carriesClients() {
        return configuration.relay().mode() != RelayMode.OFF;
    }

    /// {@return the endpoint of a node such as `x@localhost` that runs on the client's own host or
    /// container} See [RelayResolver#onLoopbackOf].
    public Optional<Endpoint> onLoopbackOf(InetAddress client, FullName node) {
        String address =
                Addresses.parse(node.host()).orElse(Addresses.LOOPBACK_V4).getHostAddress();
        return resolver.onLoopbackOf(client, node).map(it -> new Endpoint(address, it.port()));
    }

    /// {@return where the trunk listens; empty if the relay is configured off}
    public Optional<InetSocketAddress> address() {
        return started().flatMap(Relay::trunkAddress);
    }

    /// Moves the trunk to this host's new address. Cables stay open. A failure is logged, and the
    /// old address stays.
    public void moveTo(InetAddress address) {
        Optional<Relay> relay = started();
        try {
            if (relay.isPresent()) {
                relay.get().moveTrunk(address);
            }
        } catch (IOException e) {
            LOG.log(Level.ERROR, e.getMessage());
        }
    }

    /// Finds where a node of this host that runs `epmesh_epmd` connects to reach another one.
    ///
    /// @param source full name of the asking node; empty: its handshake will give it
    /// @param loopback address of this host at which it can connect
    /// @return empty if there is no such node, or it cannot be reached now
    /// @throws IllegalArgumentException if `node` is not a valid name
    public CompletionStage<Optional<Endpoint>> endpoint(
            String node, Optional<String> source, InetAddress loopback) {
        return switch (resolver.connect(node, table.get())) {
            case Route.ViaRelay via -> endpoint(via, source, loopback);
            case Route.Plain(Resolution.Direct(NodeEntry entry)) ->
                    CompletableFuture.completedFuture(fromThisHost(entry));
            case Route.Plain _ -> CompletableFuture.completedFuture(Optional.empty());
        };
    }

    private Optional<Endpoint> fromThisHost(NodeEntry entry) {
        Optional<String> local = entry.localAddress().filter(_ -> table.get().isOwn(entry));
        return Endpoint.of(entry).map(it -> new Endpoint(local.orElse(it.address()), it.port()));
    }

    private CompletionStage<Optional<Endpoint>> endpoint(
            Route.ViaRelay target, Optional<String> source, InetAddress loopback) {
        StreamEligibility eligibility = eligibility(target);
        Optional<NotResumableReason> obstacle = eligibility.obstacle();
        Endpoint.Outage outage =
                eligibility.outage(source.map(_ -> treatment(source, target.node().toString())));
        String address = loopback.getHostAddress();
        return open(target, loopback, source, obstacle.orElse(NotResumableReason.SOURCE_DECLINED))
                .thenApply(port ->
                        port.map(it -> new Endpoint(address, it, obstacle.isEmpty(), outage)));
    }

    /// Opens a listener that leads to a node, for a client whose name is not known yet.
    ///
    /// @return its port; empty if none can be opened, which is logged
    CompletionStage<Optional<Integer>> open(Route.ViaRelay target, InetAddress listenOn) {
        // Other hosts can connect to a listener that is not on loopback, whoever has asked for it.
        return (listenOn.isLoopbackAddress() ? target : guard.fromOutside(target))
                        instanceof Route.ViaRelay allowed
                ? open(
                        allowed,
                        listenOn,
                        Optional.empty(),
                        NotResumableReason.SOURCE_WITHOUT_CLIENT)
                : CompletableFuture.completedFuture(Optional.empty());
    }

    private CompletionStage<Optional<Integer>> open(
            Route.ViaRelay target,
            InetAddress listenOn,
            Optional<String> source,
            NotResumableReason obstacle) {
        PortRange ports =
                listenOn.isLoopbackAddress() ? PortRange.ANY : configuration.relay().cablePorts();
        String unknown = unknownSource();
        String node = target.node().toString();
        return open(() ->
                        new ListenerSpec(
                                listenOn,
                                node,
                                target.place(),
                                source,
                                unknown,
                                ports,
                                Optional.empty(),
                                obstacle))
                .thenApply(result ->
                        switch (result) {
                            case OpenResult.Opened(int port) -> Optional.of(port);
                            case OpenResult.Refused(String reason) -> {
                                logRefusal(target.node(), listenOn, reason);
                                yield Optional.empty();
                            }
                        });
    }

    /// Opens a listener at which only a container can connect to a node. It reaches the same nodes
    /// as [#forward]. Its port is not one of `cable-ports`, which other hosts need.
    ///
    /// @param listenOn the address of this host that the container has reached
    /// @param source full name of the container's node, for a handshake that TLS hides
    /// @return empty if the relay cannot reach the node, or cannot open a listener
    /// @throws IllegalArgumentException if `node` is not a valid name
    public CompletionStage<Optional<Endpoint>> listenFor(
            InetAddress container, InetAddress listenOn, String node, Optional<String> source) {
        if (!(resolve(node, false, container) instanceof Route.ViaRelay target)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        // Without a source, the relay waits for the handshake before it dials the target. So the
        // target does not notice when the container tests the port.
        return open(() ->
                        new ListenerSpec(
                                listenOn,
                                target.node().toString(),
                                target.place(),
                                Optional.empty(),
                                source.orElseGet(this::unknownSource),
                                PortRange.ANY,
                                Optional.of(container),
                                NotResumableReason.SOURCE_DECLINED))
                .thenApply(result ->
                        result instanceof OpenResult.Opened(int port)
                                ? Optional.of(new Endpoint(listenOn.getHostAddress(), port))
                                : Optional.empty());
    }

    private CompletionStage<OpenResult> open(Supplier<ListenerSpec> spec) {
        try {
            return running().open(spec.get());
        } catch (IOException | IllegalArgumentException e) { // also for a name that is too long
            return CompletableFuture.completedFuture(
                    new OpenResult.Refused(String.valueOf(e.getMessage())));
        }
    }

    /// {@return whether clients of a forwarded port may have this peer connect them to nodes}
    public boolean allowsRemoteAccess() {
        return configuration.epmd().remoteAccess();
    }

    /// A client's request for a cable.
    ///
    /// @param node the target: a full name, or a short name of this host
    /// @param byLocalNode whether the client is verified to be a node of this host. The target is
    ///   then resolved as in [PeerRelay#endpoint]
    public record CableRequest(String node, ConnectMode purpose, boolean byLocalNode) {}

    /// What [#forward] did with a connection.
    public enum Forwarding {
        /// The relay has taken the connection, or it was closed because the peer is stopping.
        TAKEN,
        NO_SUCH_NODE,
        /// The node takes no connections, or its entry has no address.
        NO_ADDRESS
    }

    /// Turns a client's connection into a cable with [Relay#takeOver], if the mesh knows the target
    /// node.
    ///
    /// @param source full name of the client's node, if it has one
    /// @param detach run before the relay takes the connection
    /// @throws IllegalArgumentException if a name is not valid, or too long for a cable
    public Forwarding forward(
            Channel channel,
            Optional<String> source,
            CableRequest wanted,
            Runnable detach,
            Function<Handover.Outcome, byte[]> reply) {
        InetAddress client = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        return switch (resolve(wanted.node(), wanted.byLocalNode(), client)) {
            case Route.ViaRelay target -> {
                // After a restart of this peer, a node may resume before it registers again.
                Optional<StreamPort> known = streamPorts.ofClient(source, client);
                // The constructor validates the names, so it runs before the detach, while the
                // session can still report an error.
                Handover handover =
                        new Handover(
                                channel,
                                source.orElseGet(this::unknownSource),
                                target.node().toString(),
                                withStreamPort(target),
                                wanted.purpose(),
                                wanted.purpose() == ConnectMode.PLAIN
                                        ? NotResumableReason.SOURCE_DECLINED
                                        : eligibility(target)
                                                .obstacle()
                                                .orElse(NotResumableReason.UNKNOWN),
                                () -> known.or(() -> streamPorts.ofClient(source, client)),
                                reply);
                detach.run();
                if (wanted.purpose() == ConnectMode.OPEN_STREAM) {
                    // A node gives up its heartbeats only once the relay has reached its port.
                    known.ifPresent(port -> {
                        var _ = prove(port);
                    });
                }
                takeOver(handover);
                if (client.isLoopbackAddress()
                        && !wanted.byLocalNode()
                        && wanted.purpose() != ConnectMode.RESUME_STREAM) {
                    forwarded.log(
                            "remote-access: connecting %s to %s"
                                    .formatted(handover.source(), handover.target()));
                }
                yield Forwarding.TAKEN;
            }
            case Route.Plain(Resolution.Unknown _) -> Forwarding.NO_SUCH_NODE;
            case Route.Plain _ -> Forwarding.NO_ADDRESS;
        };
    }

    private void takeOver(Handover handover) {
        try {
            running().takeOver(handover);
        } catch (IOException e) {
            LOG.log(
                    Level.DEBUG, // frequent: nodes retry at once while the peer stops
                    "relay: no cable to {0}: {1}",
                    handover.target(),
                    e.getMessage());
            var _ = handover.channel().close();
        }
    }

    private String unknownSource() {
        List<String> names = table.get().hostsHere(); // none before the first table
        return "unknown@" + (names.isEmpty() ? configuration.host().names() : names).getFirst();
    }

    private synchronized Relay running() throws IOException {
        if (isClosed) {
            throw new IOException("the peer is stopping");
        }
        if (started.isEmpty()) {
            started = Optional.of(Relay.start(Optional.empty(), key, limits, sources, gatekeeper));
            var _ = govern(policy);
        }
        return started.orElseThrow();
    }

    private void logRefusal(FullName target, InetAddress listenOn, String reason) {
        if (resolver.aliasedHost(listenOn).isPresent()) {
            LOG.log(Level.WARNING, "relay: no port for {0}: {1}", target, reason);
        } else {
            refusedPorts.log(
                    "relay: nodes cannot find %s, because no port could be opened for it: %s"
                            .formatted(target, reason));
        }
    }

    /// Resets the cables that lead through a trunk to or from one of these hosts.
    public void resetTrunks(Set<InetAddress> hosts) {
        started().ifPresent(relay -> relay.resetTrunks(hosts));
    }

    /// Ends the connections of these nodes for good, as [Relay#endCablesOf].
    public CompletionStage<Void> endStreamsOf(Set<String> nodes) {
        return started()
                .map(relay -> relay.endCablesOf(nodes))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    /// {@return access to its cables and those of the mesh}
    public CableControl control() {
        return new RelayCables(this, table);
    }

    synchronized CompletionStage<Void> govern(Policy newPolicy) {
        policy = newPolicy;
        return started.map(relay -> relay.applyPolicy(newPolicy))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    long resets(Gatekeeper.Limit limit) {
        return gatekeeper.resets(limit);
    }

    CompletionStage<List<CableView>> cables() {
        return started()
                .map(Relay::cables)
                .orElseGet(() -> CompletableFuture.completedFuture(List.of()));
    }

    CompletionStage<Optional<CableListing>> cablesOf(InetSocketAddress trunk) {
        try {
            return running().cablesOf(trunk);
        } catch (IOException stopping) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }

    private synchronized Optional<Relay> started() {
        return started;
    }

    /// Resets all cables.
    @Override
    public void close() {
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
        }
        started().ifPresent(Relay::close); // outside the lock: it waits for the relay's thread
        gatekeeper.close();
    }
}
