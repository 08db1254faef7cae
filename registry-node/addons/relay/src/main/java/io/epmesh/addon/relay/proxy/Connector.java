package io.epmesh.addon.relay.proxy;

import io.epmesh.addon.relay.api.Gatekeeper;
import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.core.lookup.StreamPort;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Connects new cables to their target nodes, either directly or through a trunk to another host's
/// relay. A *stream* is a resumable connection, which goes to the stream port of the node's epmesh
/// client. A *plain* cable goes to the node's distribution port. Confined to the event loop.
final class Connector {
    /// Receives the outcome.
    interface Listener {
        /// The target is connected, and the cable is about to be joined.
        void joining(Cable cable);

        /// The other relay is on a slow link, and has not answered yet. Called every
        /// [Deadline#CHECK].
        default void delayed(Cable cable) {}

        /// The target could not be connected.
        void failed(Cable cable, TrunkAnswer why);

        /// The target's relay runs and knows the node, but could not connect to its port.
        default void refused(Cable cable) {
            failed(cable, TrunkAnswer.NOT_REACHED);
        }
    }

    /// The timeout for a stream port's answer. It is long enough for a busy node, but shorter than
    /// the timeout of a remote relay that is waiting for this relay.
    static final Duration CALL_TIMEOUT = Duration.ofMillis(3_500);

    /// The timeout for checking whether a node is still running after its connection broke. It is
    /// short, because the other node is notified only after the check.
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(500);

    /// How long to wait for the target node to register again after its peer has restarted. Nodes
    /// do so within 2 s. A remote relay that is waiting for this relay has a longer timeout.
    static final Duration REREGISTER_TIMEOUT = Duration.ofMillis(2_500);

    /// How long another relay may take to connect a new cable on a fast link. It is nearly the 7 s
    /// that an Erlang node waits by default, because `global` takes a failed connection for a
    /// partition. In the last second, a client can still go around a peer that was declared dead
    /// meanwhile.
    static final Duration JOIN_TIMEOUT = Duration.ofSeconds(6);

    private static final Duration REREGISTER_POLL = Duration.ofMillis(50);

    private final Bootstrap bootstrap;
    private final TrunkClient trunks;
    private final Gatekeeper keeper;
    private final Duration resumeTimeout;
    private final Deadlines deadlines;
    private final ResumeQueue resumptions = new ResumeQueue();

    /// Creates a connector.
    ///
    /// @param bootstrap has its event loop group, channel type and options set
    /// @param limits its `connect` timeout also limits the wait for a resumed stream
    Connector(Bootstrap bootstrap, TrunkClient trunks, Gatekeeper keeper, RelayLimits limits) {
        this.bootstrap = bootstrap;
        this.trunks = trunks;
        this.keeper = keeper;
        this.resumeTimeout = limits.connect();
        this.deadlines = limits.deadlines();
    }

    /// {@return the action that starts connecting a cable to `destination`}
    Consumer<Cable> to(Target destination, ConnectMode mode, Listener listener) {
        return cable -> new Dialling(cable, mode, listener).connect(destination);
    }

    /// Checks whether the node's client answers at its stream port.
    void probe(StreamPort port, Consumer<StreamCall.Result> done) {
        probe(port, deadlines.of(CALL_TIMEOUT), done);
    }

    private void probe(StreamPort port, Duration timeout, Consumer<StreamCall.Result> done) {
        StreamCall.start(
                bootstrap,
                port,
                StreamCall.Greeting.ALIVE,
                timeout,
                (result, channel) -> {
                    if (result == StreamCall.Result.ACCEPTED) {
                        var _ = channel.close();
                    }
                    done.accept(result);
                });
    }

    /// The handler for the connection of a node with a stream.
    ///
    /// @param node called when the connection breaks. A node whose stream port is unknown counts as
    ///   silent
    StreamEnd endOf(Supplier<Optional<StreamPort>> node) {
        return new StreamEnd(done ->
                node.get()
                        .ifPresentOrElse(
                                port -> probe(port, PROBE_TIMEOUT, done),
                                () -> done.accept(StreamCall.Result.SILENT)));
    }

    /// Whether the caller may not use this host's loopback, and the node is on this host. Its
    /// stream port must then lead to it only if its distribution port would.
    private static boolean needsCheck(Target.Direct node) {
        return node.addresses().stream()
                        .map(InetSocketAddress::getAddress)
                        .filter(InetAddress::isLoopbackAddress)
                        .allMatch(Target.Direct.UNUSED_LOOPBACK::equals)
                && node.streams()
                        .filter(it -> OwnAddresses.contains(it.address().getAddress()))
                        .isPresent();
    }

    private static NotResumableReason notResumableReason(StreamCall.Result result) {
        return switch (result) {
            case ACCEPTED -> NotResumableReason.UNKNOWN;
            case DECLINED -> NotResumableReason.TARGET_DECLINED;
            case FULL -> NotResumableReason.TARGET_FULL;
            case ABSENT, SILENT -> NotResumableReason.PORT_NOT_REACHED;
        };
    }

    /// Allows TLS without a local check. For a trunk, the remote relay does the check. For a stream
    /// none is needed, because a stream port leads only to its own node.
    private static CompletionStage<Boolean> alwaysAllowTls() {
        return CompletableFuture.completedFuture(true);
    }

    /// Connects one cable.
    private final class Dialling {
        private final Cable cable;
        private final ConnectMode mode;
        private final Listener listener;

        Dialling(Cable cable, ConnectMode mode, Listener listener) {
            this.cable = cable;
            this.mode = mode;
            this.listener = listener;
        }

        void connect(Target destination) {
            switch (destination) {
                case Target.Direct direct
                        when mode == ConnectMode.OPEN_STREAM && needsCheck(direct) ->
                        dial(
                                direct.addresses().iterator(),
                                (channel, _) -> {
                                    var _ = channel.close();
                                    stream(direct);
                                });
                case Target.Direct direct
                        when mode != ConnectMode.PLAIN && direct.streams().isPresent() ->
                        stream(direct);
                case Target.Direct direct
                        when mode == ConnectMode.OPEN_STREAM && direct.later().isPresent() ->
                        awaitReregistration(direct, deadlines.of(REREGISTER_TIMEOUT));
                case Target.Direct direct -> withoutStream(direct);
                case Target.ViaTrunk(InetSocketAddress trunk) -> viaTrunk(trunk);
            }
        }

        /// Polls for up to `left` until the target has registered with its restarted peer, so that
        /// a stream can be opened. Connecting at once would give a plain cable, which would not
        /// survive the peer's next restart.
        private void awaitReregistration(Target.Direct before, Duration left) {
            Target.Direct destination = before.later().orElseThrow().get();
            if (destination.later().isEmpty()) {
                connect(destination);
            } else if (!left.isPositive() || cable.isOver()) {
                cable.recordNotResumable(NotResumableReason.TARGET_PEER_AWAY);
                withoutStream(destination);
            } else {
                Runnable again =
                        () -> awaitReregistration(destination, left.minus(REREGISTER_POLL));
                EventLoop loop = cable.sourceEnd().eventLoop();
                var _ = loop.schedule(again, REREGISTER_POLL.toNanos(), TimeUnit.NANOSECONDS);
            }
        }

        private void stream(Target.Direct destination) {
            StreamCall.start(
                    bootstrap,
                    destination.streams().orElseThrow(),
                    mode == ConnectMode.OPEN_STREAM
                            ? StreamCall.Greeting.OPEN
                            : StreamCall.Greeting.RESUME,
                    deadlines.of(CALL_TIMEOUT),
                    (result, channel) -> {
                        if (result == StreamCall.Result.ACCEPTED) {
                            cable.carryStream();
                            channel.pipeline().addLast(endOf(destination::streams));
                            join(channel, Connector::alwaysAllowTls);
                        } else {
                            cable.recordNotResumable(notResumableReason(result));
                            withoutStream(destination);
                        }
                    });
        }

        private void withoutStream(Target.Direct destination) {
            if (mode == ConnectMode.RESUME_STREAM) {
                fail(TrunkAnswer.NOT_REACHED);
            } else if (!cable.isOver()) {
                if (mode == ConnectMode.OPEN_STREAM) {
                    cable.recordNotResumable(NotResumableReason.TARGET_WITHOUT_PORT);
                }
                dial(
                        destination.addresses().iterator(),
                        (channel, address) ->
                                join(channel, () -> keeper.allowsTls(cable.target(), address)));
            }
        }

        private void dial(
                Iterator<InetSocketAddress> addresses,
                BiConsumer<Channel, InetSocketAddress> connected) {
            InetSocketAddress address = addresses.next();
            ChannelFuture connecting =
                    bootstrap.clone().handler(new ChannelInboundHandlerAdapter()).connect(address);
            connecting.addListener(future -> {
                if (future.isSuccess()) {
                    connected.accept(connecting.channel(), address);
                } else if (addresses.hasNext() && !cable.isOver()) {
                    dial(addresses, connected);
                } else {
                    fail(TrunkAnswer.NOT_REACHED);
                }
            });
        }

        private void viaTrunk(InetSocketAddress trunk) {
            TrunkRequest.Join request = new TrunkRequest.Join(cable.source(), cable.target(), mode);
            Supplier<ChannelHandler> answer = Answered::new;
            Runnable refuse = () -> fail(TrunkAnswer.NOT_REACHED);
            Runnable delayed = () -> listener.delayed(cable);
            if (mode == ConnectMode.RESUME_STREAM) {
                Supplier<TrunkClient.Progress> call =
                        () -> trunks.call(trunk, request, resumeTimeout, answer, delayed, refuse);
                resumptions.add(trunk, request, new ResumeQueue.Attempt(call, refuse));
            } else {
                Duration timeout = deadlines.of(JOIN_TIMEOUT);
                var _ = trunks.call(trunk, request, timeout, answer, delayed, refuse);
            }
        }

        private void join(Channel channel, Supplier<CompletionStage<Boolean>> allowsTls) {
            if (cable.isOver()) {
                Cable.abort(channel);
                return;
            }
            channel.pipeline().addLast(new CableEnd(cable));
            listener.joining(cable);
            cable.join(channel, allowsTls);
        }

        private void fail(TrunkAnswer why) {
            if (!cable.isOver()) {
                listener.failed(cable, why);
            }
        }

        /// Reads the other relay's answer.
        private final class Answered extends ChannelInboundHandlerAdapter {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                ByteBuf bytes = (ByteBuf) message;
                byte code = bytes.readByte();
                if (code == TrunkAnswer.STREAM.code() && mode != ConnectMode.PLAIN) {
                    cable.carryStream();
                } else if (code != TrunkAnswer.JOINED.code()) {
                    bytes.release();
                    var _ = context.close();
                    notJoined(code);
                    return;
                }
                Channel channel = context.channel();
                channel.pipeline().remove(Deadline.class);
                channel.pipeline().addLast(TrunkFrames.of(cable));
                join(channel, Connector::alwaysAllowTls);
                if (bytes.isReadable()) {
                    context.fireChannelRead(bytes); // the target sent data at once
                } else {
                    bytes.release();
                }
                channel.pipeline().remove(this);
            }

            private void notJoined(byte code) {
                if (mode == ConnectMode.RESUME_STREAM && code == TrunkAnswer.ENDED.code()) {
                    fail(TrunkAnswer.ENDED);
                } else if (mode != ConnectMode.OPEN_STREAM
                        || code != TrunkAnswer.NOT_REACHED.code()) {
                    fail(TrunkAnswer.NOT_REACHED);
                } else if (!cable.isOver()) {
                    listener.refused(cable);
                }
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                var _ = context.close();
            }
        }
    }
}
