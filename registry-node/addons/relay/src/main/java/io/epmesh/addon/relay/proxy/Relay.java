package io.epmesh.addon.relay.proxy;

import io.epmesh.addon.relay.api.CableListing;
import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.Gatekeeper;
import io.epmesh.addon.relay.api.Policy;
import io.epmesh.addon.relay.api.SourceFinder;
import io.epmesh.base.threads.IoThread;
import io.epmesh.core.lookup.StreamPort;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// A TCP proxy for connections between Erlang nodes, which can delay, stall or reset them as a
/// policy requires. Each proxied connection is a *cable*. Relays on different hosts reach each
/// other through their *trunk ports*.
///
/// All state is confined to the event loop `relay`. Any other thread may call the methods; those
/// that return a stage never block.
public final class Relay implements AutoCloseable {

    private final RelayLoop loop;
    private final Cables cables;
    private final Connector connector;
    private final CableListeners listeners;
    private final Optional<TrunkListener> trunk;
    private final TrunkClient trunks;

    /// Starts a relay and opens its trunk port. All data passes unhindered until [#applyPolicy]
    /// sets a policy.
    ///
    /// @param trunkSettings how relays reach each other; if empty, this relay has no trunk port,
    ///   but can still connect to those of other relays
    /// @param tls the TLS settings for new connections to other relays; clear text if empty
    /// @param sources identifies the node that opened a connection, if the first message has no
    ///   name
    /// @param keeper decides which clients may connect, and which targets may be reached with TLS
    /// @throws IOException if the trunk port cannot be opened, with the address and the reason
    public static Relay start(
            Optional<TrunkSettings> trunkSettings,
            Supplier<Optional<TrunkSettings.Tls>> tls,
            RelayLimits limits,
            SourceFinder sources,
            Gatekeeper keeper)
            throws IOException {
        return new Relay(
                new IoThread("relay"),
                trunkSettings,
                tls,
                TrunkVersions.OURS,
                limits,
                sources,
                keeper);
    }

    /// Starts a relay on the given event loop.
    ///
    /// @param thread supplies the clock for all timeouts and delays; closing the relay stops it
    Relay(
            IoThread thread,
            Optional<TrunkSettings> trunkSettings,
            Supplier<Optional<TrunkSettings.Tls>> tls,
            TrunkVersions versions,
            RelayLimits limits,
            SourceFinder sources,
            Gatekeeper keeper)
            throws IOException {
        HeldBytes held = new HeldBytes(limits.heldBytes());
        loop = new RelayLoop(thread, new ReadSizes(held));
        ServerBootstrap accepting = loop.accepting();
        Bootstrap connecting = loop.connecting(limits.connect());
        trunks = new TrunkClient(connecting, tls, versions, loop.tlsExecutor(), limits);
        cables = new Cables(limits.cables(), held, keeper);
        connector = new Connector(connecting, trunks, keeper, limits);
        listeners =
                new CableListeners(accepting, limits, cables, connector, sources, trunks, keeper);
        if (trunkSettings.isEmpty()) {
            trunk = Optional.empty();
        } else {
            TrunkSettings settings = trunkSettings.get();
            TrunkPort port =
                    new TrunkPort(
                            settings,
                            versions,
                            cables,
                            connector,
                            sources,
                            loop.tlsExecutor(),
                            limits.deadlines());
            ServerBootstrap server = accepting.clone().childHandler(port);
            try {
                trunk = Optional.of(new TrunkListener(server, settings.listenOn()));
            } catch (IOException e) {
                loop.shutDown(() -> {});
                throw e;
            }
        }
        long sweep = limits.listenerIdle().toNanos() / 4 + 1;
        Future<?> _ =
                loop.loop()
                        .scheduleAtFixedRate(listeners::sweep, sweep, sweep, TimeUnit.NANOSECONDS);
        // Use a fixed delay. At a fixed rate, a burst of catch-up sweeps after a process pause
        // would make cables look idle for longer than they were.
        long pause = limits.deadlines().of(DeadCables.SWEEP).toNanos();
        Future<?> _ =
                loop.loop()
                        .scheduleWithFixedDelay(cables::sweep, pause, pause, TimeUnit.NANOSECONDS);
    }

    /// Where other relays reach this one; empty if there is no trunk port.
    public Optional<InetSocketAddress> trunkAddress() {
        return trunk.map(TrunkListener::address);
    }

    /// Moves the trunk port to another address, with the same number. Cables stay open.
    ///
    /// @param address of this host
    /// @throws IOException if it cannot, with the address and the reason; the old port stays open
    public void moveTrunk(InetAddress address) throws IOException {
        if (trunk.isPresent()) {
            trunk.get().moveTo(address);
        }
    }

    /// Opens a listener for a spec, or restarts the idle timer of the existing listener.
    ///
    /// @return the listener's port, which stays open for [RelayLimits#listenerIdle] after the last
    ///   call, or the reason for a failure
    public CompletionStage<OpenResult> open(ListenerSpec spec) {
        CompletableFuture<OpenResult> result = new CompletableFuture<>();
        loop.run(
                () -> {
                    var _ = listeners.open(spec).thenAccept(result::complete);
                },
                () -> result.complete(new OpenResult.Refused("the relay is closed")));
        return result;
    }

    /// Takes over a connection that another server in this process has accepted, and turns it into
    /// a cable. Must be called on the connection's current event loop.
    public void takeOver(Handover handover) {
        loop.takeOver(handover.channel(), () -> handover.start(cables, connector));
    }

    /// Checks whether a node's epmesh client answers at its port for resumable connections, when
    /// greeted with the port's secret ticket.
    public CompletionStage<Boolean> answers(StreamPort port) {
        CompletableFuture<StreamCall.Result> result = new CompletableFuture<>();
        loop.run(
                () -> connector.probe(port, result::complete),
                () -> result.complete(StreamCall.Result.SILENT));
        return result.thenApply(
                it -> it == StreamCall.Result.ACCEPTED || it == StreamCall.Result.DECLINED);
    }

    /// Applies a new policy to all cables, present and future.
    ///
    /// @param policy called on the relay's thread from now on
    /// @return completes when every cable follows it
    public CompletionStage<Void> applyPolicy(Policy policy) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        loop.run(
                () -> {
                    cables.applyPolicy(policy);
                    done.complete(null);
                },
                () -> done.complete(null)); // the relay and all its cables are closed
        return done;
    }

    /// Resets the cables that lead through a trunk to or from one of these hosts.
    public void resetTrunks(Set<InetAddress> hosts) {
        loop.run(() -> cables.resetTrunks(hosts), () -> {});
    }

    /// Resets all connections of these nodes, and tells resumable connections not to resume.
    /// Stalled cables are left alone, because a simulated outage must also hide that a connection
    /// has closed.
    ///
    /// @return completes when the sockets have closed, which takes up to 5 s if a node is
    ///   unresponsive
    public CompletionStage<Void> endCablesOf(Set<String> nodes) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        loop.run(
                () ->
                        cables.endCablesOf(
                                nodes,
                                loop.loop()
                                        .<Void>newPromise()
                                        .addListener(_ -> done.complete(null))),
                () -> done.complete(null));
        return done;
    }

    /// Lists the cables, oldest first; none if the relay is closed.
    public CompletionStage<List<CableView>> cables() {
        CompletableFuture<List<CableView>> views = new CompletableFuture<>();
        loop.run(
                () -> views.complete(List.copyOf(cables.views().values())),
                () -> views.complete(List.of()));
        return views;
    }

    /// Asks another relay for its cables.
    ///
    /// @param trunk resolved address of its trunk port
    /// @return its answer, within about 1 s on a fast link; empty if there is none
    public CompletionStage<Optional<CableListing>> cablesOf(InetSocketAddress trunk) {
        CompletableFuture<Optional<CableListing>> answer = new CompletableFuture<>();
        loop.run(() -> trunks.query(trunk, answer), () -> answer.complete(Optional.empty()));
        return answer;
    }

    /// Resets all cables and frees all resources, within a few seconds. Must not be called on the
    /// relay's thread.
    @Override
    public void close() {
        trunk.ifPresent(TrunkListener::close);
        loop.shutDown(() -> {
            listeners.close();
            cables.close();
        });
    }
}
