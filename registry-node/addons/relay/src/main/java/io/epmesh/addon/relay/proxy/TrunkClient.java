package io.epmesh.addon.relay.proxy;

import io.epmesh.addon.relay.api.CableListing;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.RoundTrip;
import io.epmesh.base.threads.Deadlines;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.Ticker;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Sends requests to the trunk ports of other relays. It tries its highest version first. If the
/// other relay speaks only lower ones, it tries once more, in the highest that both speak. Owned by
/// the event loop.
final class TrunkClient {
    private static final Logger LOG = System.getLogger(TrunkClient.class.getName());
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);

    /// A call takes one round trip for TCP, one for TLS, and one for the request.
    private static final int ROUND_TRIPS = 3;

    /// The timeout for asking a remote relay which node opened a connection. It is generous because
    /// the remote peer must scan its host's processes, and after a timeout the node stays
    /// unidentified. It must stay below the seven seconds that Erlang allows for connection setup,
    /// so on a slow link it grows by only one round trip.
    private static final Duration SOURCE_TIMEOUT = Duration.ofSeconds(3);

    /// Limits the size of `warned`, the set of relays whose version mismatch has been logged.
    private static final int MAX_WARNED = 256;

    /// The length of the answer [TrunkAnswer#VERSION].
    private static final int VERSIONS_BYTES = 3;

    private final Bootstrap bootstrap;
    private final Supplier<Optional<TrunkSettings.Tls>> tls;
    private final TrunkVersions versions;
    private final Executor tlsExecutor;
    private final Deadlines deadlines;
    private final Function<InetAddress, RoundTrip> roundTrips;
    private final Set<InetSocketAddress> warned = new HashSet<>();

    /// The steps of a call before its answer. They complete on the event loop.
    ///
    /// @param connected how long the TCP handshake took; never completes if that fails
    /// @param isSent whether the request was sent
    record Progress(CompletionStage<RoundTrip> connected, CompletionStage<Boolean> isSent) {}

    /// Creates a client.
    ///
    /// @param bootstrap has its event loop group, channel type and options set
    /// @param tls supplies the TLS settings for each new connection; clear text if empty
    /// @param tlsExecutor runs the expensive part of TLS handshakes
    TrunkClient(
            Bootstrap bootstrap,
            Supplier<Optional<TrunkSettings.Tls>> tls,
            TrunkVersions versions,
            Executor tlsExecutor,
            RelayLimits limits) {
        this.bootstrap = bootstrap;
        this.tls = tls;
        this.versions = versions;
        this.tlsExecutor = tlsExecutor;
        this.deadlines = limits.deadlines();
        this.roundTrips = limits.roundTrips();
    }

    /// Sends a request.
    ///
    /// @param timeout on a fast link; after it the connection is closed, unless the [Deadline] was
    ///   removed from the pipeline
    /// @param answer creates the reader of the answer, from its first byte on
    /// @param delayed called every [Deadline#CHECK] while the call waits on a slow link
    /// @param failed called if there is no answer
    Progress call(
            InetSocketAddress trunk,
            TrunkRequest request,
            Duration timeout,
            Supplier<ChannelHandler> answer,
            Runnable delayed,
            Runnable failed) {
        int trips = request instanceof TrunkRequest.FindSource ? 1 : ROUND_TRIPS;
        LongSupplier extraNanos = () -> roundTrips.apply(trunk.getAddress()).extraNanos(trips);
        Supplier<Deadline> deadline = () -> new Deadline(timeout.toNanos(), extraNanos, delayed);
        Call call = new Call(trunk, request, deadline, answer, failed);
        call.connect(versions.highest());
        return new Progress(call.connected, call.isSent);
    }

    /// Asks another relay for its cables.
    ///
    /// @param answer gets the answer within about 1 s on a fast link, or empty
    void query(InetSocketAddress trunk, CompletableFuture<Optional<CableListing>> answer) {
        call(
                trunk,
                new TrunkRequest.ListCables(),
                deadlines.of(QUERY_TIMEOUT),
                () -> new AnswerReader<>(ListingCodec::decode, answer),
                () -> {},
                () -> answer.complete(Optional.empty()));
    }

    /// Asks the relay of another host which of its nodes opened a connection to this one.
    ///
    /// @return the answer within [#SOURCE_TIMEOUT] on a fast link, or empty
    CompletionStage<Optional<String>> findSource(
            InetSocketAddress trunk, TrunkRequest.FindSource request) {
        CompletableFuture<Optional<String>> answer = new CompletableFuture<>();
        call(
                trunk,
                request,
                deadlines.of("source", SOURCE_TIMEOUT),
                () -> new AnswerReader<>(TrunkCodec::decodeSource, answer),
                () -> {},
                () -> answer.complete(Optional.empty()));
        return answer;
    }

    /// One request. It opens a second connection if it has to retry with a lower protocol version.
    private final class Call {
        private final InetSocketAddress trunk;
        private final TrunkRequest request;
        private final Supplier<Deadline> deadline;
        private final Supplier<ChannelHandler> answer;
        private final Runnable failed;
        private final CompletableFuture<RoundTrip> connected = new CompletableFuture<>();
        private final CompletableFuture<Boolean> isSent = new CompletableFuture<>();
        private int version;
        private boolean over;

        Call(
                InetSocketAddress trunk,
                TrunkRequest request,
                Supplier<Deadline> deadline,
                Supplier<ChannelHandler> answer,
                Runnable failed) {
            this.trunk = trunk;
            this.request = request;
            this.deadline = deadline;
            this.answer = answer;
            this.failed = failed;
        }

        void connect(int inVersion) {
            version = inVersion;
            Ticker clock = bootstrap.config().group().next().ticker();
            long startedAt = clock.nanoTime();
            bootstrap
                    .clone()
                    .handler(
                            new ChannelInitializer<>() {
                                @Override
                                protected void initChannel(Channel channel) {
                                    initPipeline(channel);
                                }
                            })
                    .connect(trunk)
                    .addListener(future -> {
                        if (future.isSuccess()) {
                            connected.complete(new RoundTrip(clock.nanoTime() - startedAt));
                        } else {
                            unanswered();
                        }
                    });
        }

        private void initPipeline(Channel channel) {
            tls.get()
                    .ifPresent(now ->
                            channel.pipeline()
                                    .addLast(
                                            now.client().newHandler(channel.alloc(), tlsExecutor)));
            channel.pipeline().addLast(deadline.get(), new Sender());
        }

        /// The other relay speaks only `theirs`, and the connection is closed.
        private void versionMismatch(TrunkVersions theirs) {
            OptionalInt common = versions.common(theirs);
            if (common.isPresent() && common.getAsInt() < version) {
                connect(common.getAsInt());
                return;
            }
            if (warned.size() < MAX_WARNED && warned.add(trunk)) {
                LOG.log(
                        Level.WARNING,
                        "relay: the relay at {0} speaks versions {1} (expected: one of {2})",
                        Addresses.text(trunk),
                        theirs,
                        versions);
            }
            unanswered();
        }

        private void unanswered() {
            isSent.complete(false);
            if (!over) {
                over = true;
                failed.run();
            }
        }

        /// Sends the request on one connection. If the other relay speaks its version, the reader
        /// of the answer replaces this handler.
        private final class Sender extends ByteToMessageDecoder {
            private boolean isAnswered;

            @Override
            public void channelActive(ChannelHandlerContext context) {
                ByteBuf bytes = context.alloc().buffer();
                TrunkCodec.encode(request, version, bytes);
                var _ =
                        context.writeAndFlush(bytes)
                                .addListener(written -> {
                                    if (written.isSuccess()) {
                                        isSent.complete(true); // so the handshake of TLS is over
                                    } else {
                                        var _ = context.close();
                                    }
                                });
            }

            @Override
            protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
                int code = in.getByte(in.readerIndex());
                if (code != TrunkAnswer.VERSION.code()) {
                    isAnswered = true;
                    over = true;
                    context.pipeline().addLast(answer.get());
                    context.pipeline().remove(this);
                } else if (in.readableBytes() >= VERSIONS_BYTES) {
                    int at = in.readerIndex();
                    TrunkVersions theirs =
                            new TrunkVersions(
                                    in.getUnsignedByte(at + 1), in.getUnsignedByte(at + 2));
                    isAnswered = true;
                    in.skipBytes(in.readableBytes());
                    var _ = context.close();
                    versionMismatch(theirs);
                }
            }

            @Override
            protected void handlerRemoved0(ChannelHandlerContext context) {
                if (!isAnswered) {
                    unanswered();
                }
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                var _ = context.close();
            }
        }
    }
}
