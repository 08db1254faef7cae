package io.epmesh.addon.relay.proxy;

import static io.epmesh.addon.relay.proxy.Nodes.LOOPBACK;
import static io.epmesh.addon.relay.proxy.Nodes.get;

import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.Gatekeeper;
import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.addon.relay.api.Policy;
import io.epmesh.addon.relay.api.SourceFinder;
import io.epmesh.base.ManualIoThread;
import io.epmesh.base.network.PortRange;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Two relays, and a node that the first reaches directly or through the trunk of the second. Owned
/// by the test's thread.
public final class Relays implements AutoCloseable {
    /// Never finds a node.
    public static final SourceFinder NO_SOURCES =
            (_, _) -> CompletableFuture.completedFuture(Optional.empty());

    /// The two sockets of a cable that has passed the handshake check.
    record Ends(Socket source, Socket target) {}

    final Relay here;
    final Relay there;
    private final ManualIoThread hereLoop = new ManualIoThread();
    private final ManualIoThread thereLoop = new ManualIoThread();
    private final ServerSocket node = Nodes.listening();
    private final Target.Direct near = new Target.Direct(List.of(Nodes.address(node)));
    private final List<Socket> sockets = new ArrayList<>();

    Relays(Optional<TrunkSettings.Tls> key, RelayLimits limits, Gatekeeper keeper)
            throws IOException {
        TrunkSettings trunk =
                new TrunkSettings(
                        new InetSocketAddress(LOOPBACK, 0), () -> key, (_, _) -> Optional.of(near));
        here = startWithoutTrunk(hereLoop, key, limits, keeper);
        there = start(thereLoop, Optional.of(trunk), limits, keeper);
    }

    /// Starts a relay whose deadlines pass only when the test advances its loop.
    static Relay start(
            ManualIoThread loop,
            Optional<TrunkSettings> trunk,
            RelayLimits limits,
            Gatekeeper keeper)
            throws IOException {
        return new Relay(loop, trunk, tlsOf(trunk), TrunkVersions.OURS, limits, NO_SOURCES, keeper);
    }

    /// Starts a relay with the default limits and a stopped clock, so that no timeout expires.
    static Relay start(Optional<TrunkSettings> trunk, SourceFinder sources) throws IOException {
        return new Relay(
                new ManualIoThread(),
                trunk,
                tlsOf(trunk),
                TrunkVersions.OURS,
                RelayLimits.DEFAULTS,
                sources,
                Nodes.ANY_TLS);
    }

    private static Supplier<Optional<TrunkSettings.Tls>> tlsOf(Optional<TrunkSettings> trunk) {
        return () -> trunk.flatMap(settings -> settings.tls().get());
    }

    static Relay startWithoutTrunk(
            ManualIoThread loop,
            Optional<TrunkSettings.Tls> key,
            RelayLimits limits,
            Gatekeeper keeper)
            throws IOException {
        return new Relay(
                loop, Optional.empty(), () -> key, TrunkVersions.OURS, limits, NO_SOURCES, keeper);
    }

    /// Lets time pass at both relays.
    void advance(Duration time) {
        hereLoop.advance(time);
        thereLoop.advance(time);
    }

    /// Lets time pass at both relays until a call has returned, so that delayed data arrives.
    <T> T advanceDuring(Callable<T> call) throws Exception {
        Duration step = Duration.ofMillis(100);
        return hereLoop.advanceDuring(step, () -> thereLoop.advanceDuring(step, call));
    }

    Socket connect(Policy.Span span) throws Exception {
        Target destination =
                span == Policy.Span.WHOLE
                        ? near
                        : new Target.ViaTrunk(there.trunkAddress().orElseThrow());
        ListenerSpec spec =
                new ListenerSpec(
                        LOOPBACK,
                        "b@h2",
                        destination,
                        Optional.of("a@h1"),
                        "?@h1",
                        PortRange.ANY,
                        Optional.empty(),
                        NotResumableReason.UNKNOWN);
        sockets.add(Nodes.connect(((OpenResult.Opened) get(here.open(spec))).port()));
        return sockets.getLast();
    }

    Ends join(Policy.Span span) throws Exception {
        Ends ends = new Ends(connect(span), Nodes.accept(node));
        sockets.add(ends.target());
        Nodes.await("joined")
                .until(() -> get(here.cables()).getLast().state() == CableView.State.JOINED);
        return advanceDuring(() -> {
            Nodes.shakeHands(ends.source(), ends.target());
            return ends;
        });
    }

    @Override
    public void close() throws IOException {
        here.close();
        there.close();
        node.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
