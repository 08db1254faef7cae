package io.epmesh.addon.relay.proxy;

import io.epmesh.addon.relay.api.Gatekeeper;
import io.epmesh.addon.relay.api.SourceFinder;
import io.epmesh.base.network.PortRange;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The open listeners, each of which leads to one node. Owned by the event loop.
final class CableListeners {
    private static final Logger LOG = System.getLogger(CableListeners.class.getName());

    private final ServerBootstrap bootstrap;
    private final RelayLimits limits;
    private final Cables cables;
    private final Connector connector;
    private final SourceFinder sources;
    private final TrunkClient trunks;
    private final Gatekeeper keeper;
    private final Map<ListenerSpec, Listener> listeners = new HashMap<>();

    /// The `bootstrap` must have its event loop group, channel type and options set.
    CableListeners(
            ServerBootstrap bootstrap,
            RelayLimits limits,
            Cables cables,
            Connector connector,
            SourceFinder sources,
            TrunkClient trunks,
            Gatekeeper keeper) {
        this.bootstrap = bootstrap;
        this.limits = limits;
        this.cables = cables;
        this.connector = connector;
        this.sources = sources;
        this.trunks = trunks;
        this.keeper = keeper;
    }

    private final class Listener {
        final CompletableFuture<OpenResult> opened = new CompletableFuture<>();
        @Nullable Channel channel; // set when the first port is tried
        long askedAt = now();

        void close() {
            if (channel != null) {
                var _ = channel.close();
            }
        }
    }

    /// Opens a listener for a spec, or restarts the idle timer of the existing listener.
    CompletableFuture<OpenResult> open(ListenerSpec spec) {
        Listener known = listeners.get(spec);
        if (known != null) {
            known.askedAt = now();
            return known.opened;
        }
        // A container can connect without a listener, so it leaves half of them to other callers.
        int limit = spec.onlyClient().isPresent() ? limits.listeners() / 2 : limits.listeners();
        if (listeners.size() >= limit) {
            return CompletableFuture.completedFuture(
                    new OpenResult.Refused(
                            "the limit of %d listeners is reached".formatted(limit)));
        }
        Listener listener = new Listener();
        listeners.put(spec, listener);
        bind(spec, listener, spec.ports().first());
        return listener.opened;
    }

    /// Binds this port or the next free one.
    private void bind(ListenerSpec spec, Listener listener, int port) {
        ChannelFuture binding =
                bootstrap
                        .clone()
                        .childHandler(new Accepted(spec))
                        .bind(new InetSocketAddress(spec.listenOn(), port));
        listener.channel = binding.channel();
        binding.addListener(bound -> {
            if (bound.isSuccess()) {
                listener.opened.complete(new OpenResult.Opened(port(binding)));
            } else if (port < spec.ports().last() && listeners.get(spec) == listener) {
                bind(spec, listener, port + 1);
            } else {
                listeners.remove(spec, listener);
                listener.opened.complete(new OpenResult.Refused(refusal(spec, bound.cause())));
            }
        });
    }

    private static String refusal(ListenerSpec spec, Throwable cause) {
        return spec.ports().equals(PortRange.ANY)
                ? cause.toString()
                : "none of the ports %d-%d is free: %s"
                        .formatted(spec.ports().first(), spec.ports().last(), cause);
    }

    private static int port(ChannelFuture bound) {
        return ((InetSocketAddress) bound.channel().localAddress()).getPort();
    }

    /// Closes listeners that were not asked for recently.
    void sweep() {
        long idle = limits.listenerIdle().toNanos();
        long now = now();
        listeners
                .values()
                .removeIf(listener -> {
                    boolean expired = now - listener.askedAt > idle;
                    if (expired) {
                        listener.close();
                    }
                    return expired;
                });
    }

    private long now() {
        return bootstrap.config().group().next().ticker().nanoTime();
    }

    void close() {
        listeners.values().forEach(Listener::close);
        listeners.clear();
    }

    private CompletionStage<Optional<String>> source(Channel channel) {
        InetSocketAddress client = (InetSocketAddress) channel.remoteAddress();
        InetSocketAddress server = (InetSocketAddress) channel.localAddress();
        return sources.relayOf(client.getAddress())
                .map(trunk -> trunks.findSource(trunk, new TrunkRequest.FindSource(client, server)))
                .orElseGet(() -> sources.find(client, server));
    }

    static Optional<String> bug(Throwable thrown) {
        LOG.log(Level.ERROR, "bug while identifying the node of a connection", thrown);
        return Optional.empty();
    }

    /// Sets up the connections to a listener.
    private final class Accepted extends ChannelInitializer<Channel> {
        private final ListenerSpec spec;

        Accepted(ListenerSpec spec) {
            this.spec = spec;
        }

        @Override
        protected void initChannel(Channel channel) {
            if (!(channel.remoteAddress() instanceof InetSocketAddress client
                    && spec.admits(client.getAddress())
                    && keeper.admits(client.getAddress()))) {
                Cable.abort(channel);
                return;
            }
            if (!cables.admit(channel)) {
                return;
            }
            if (spec.source().isPresent()) {
                addRead(channel, spec.source().get(), Unpooled.EMPTY_BUFFER);
                return;
            }
            channel.pipeline()
                    .addLast(
                            new Deadline(limits.firstMessage().toNanos()),
                            new SourceReader((source, bytes) -> {
                                channel.pipeline().remove(Deadline.class);
                                source.ifPresentOrElse(
                                        name -> addRead(channel, name, bytes),
                                        () -> find(channel, bytes));
                            }));
        }

        /// Asks which node opened the connection, and stops reading until the answer.
        private void find(Channel channel, ByteBuf bytes) {
            channel.config().setAutoRead(false);
            channel.pipeline().addLast(new BeforeCable());
            source(channel)
                    .exceptionally(CableListeners::bug)
                    .thenAcceptAsync(
                            found -> {
                                if (channel.isActive()) {
                                    channel.pipeline().remove(BeforeCable.class);
                                    addRead(
                                            channel,
                                            found.filter(TrunkCodec::isName)
                                                    .orElse(spec.fallback()),
                                            bytes);
                                } else {
                                    bytes.release();
                                }
                            },
                            channel.eventLoop());
        }

        private void addRead(Channel channel, String source, ByteBuf bytes) {
            channel.config().setAutoRead(false);
            Consumer<Cable> connect =
                    connector.to(spec.destination(), ConnectMode.PLAIN, new Silent());
            cables.add(
                            channel,
                            source,
                            spec.target(),
                            ListenerSpec.span(spec.destination()),
                            connect)
                    .ifPresentOrElse(
                            cable -> {
                                cable.recordNotResumable(spec.notResumableReason());
                                cable.received(channel, bytes);
                                cable.connectTarget();
                            },
                            bytes::release);
        }
    }

    /// Resets a cable that cannot be opened. Erlang's distribution has no message for the reason.
    private static final class Silent implements Connector.Listener {
        @Override
        public void joining(Cable cable) {}

        @Override
        public void failed(Cable cable, TrunkAnswer why) {
            cable.reset();
        }
    }
}
