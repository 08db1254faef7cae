package io.epmesh.addon.relay.proxy;

import static io.epmesh.addon.relay.proxy.Nodes.accept;
import static io.epmesh.addon.relay.proxy.Nodes.address;
import static io.epmesh.addon.relay.proxy.Nodes.assertSilent;
import static io.epmesh.addon.relay.proxy.Nodes.await;
import static io.epmesh.addon.relay.proxy.Nodes.get;
import static io.epmesh.addon.relay.proxy.Nodes.read;
import static io.epmesh.addon.relay.proxy.Nodes.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.base.ManualIoThread;
import io.epmesh.base.network.RoundTrip;
import io.epmesh.base.threads.Deadlines;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests cables whose source was accepted by another server, on another event loop.
class HandoverTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final RelayLimits ONE_CABLE =
            new RelayLimits(
                    1,
                    RelayLimits.DEFAULTS.heldBytes(),
                    1,
                    LONG,
                    LONG,
                    LONG,
                    Deadlines.DEFAULT,
                    _ -> RoundTrip.FAST);

    /// Far more than the buffers of four sockets hold.
    private static final long FLOOD_BYTES = 256 << 20;

    private final RelayLoop server =
            new RelayLoop(new ManualIoThread(), new ReadSizes(new HeldBytes(1 << 20)));
    private ServerSocket target;
    private Relay relay;
    private int port;

    @BeforeEach
    void start() throws IOException {
        target = Nodes.listening();
        relay =
                Relays.startWithoutTrunk(
                        new ManualIoThread(), Optional.empty(), ONE_CABLE, Nodes.ANY_TLS);
        Channel listener =
                server.accepting()
                        .childOption(ChannelOption.AUTO_READ, false)
                        .childHandler(new HandingOver(new Target.Direct(List.of(address(target)))))
                        .bind(new InetSocketAddress(Nodes.LOOPBACK, 0))
                        .syncUninterruptibly()
                        .channel();
        port = ((InetSocketAddress) listener.localAddress()).getPort();
    }

    @AfterEach
    void close() throws IOException {
        relay.close();
        server.shutDown(() -> {});
        target.close();
    }

    @Test
    void handover_repliesThenCarriesBothWays_andIsListed() throws Exception {
        try (Socket source = Nodes.connect(port);
                Socket reached = accept(target)) {
            assertThat(read(source, 6)).isEqualTo("JOINED");
            Nodes.shakeHands(source, reached);
            send(reached, "first");
            assertThat(read(source, 5)).isEqualTo("first");
            send(source, "second");
            assertThat(read(reached, 6)).isEqualTo("second");
            assertThat(get(relay.cables()))
                    .extracting(it -> it.source() + " " + it.target())
                    .containsExactly("me@laptop x@h2");
        }
        await("the cable has ended").until(() -> get(relay.cables()).isEmpty());
    }

    @Test
    void handover_targetSpeaksFirst_resetsWithoutForwarding() throws Exception {
        try (Socket source = Nodes.connect(port);
                Socket reached = accept(target)) {
            assertThat(read(source, 6)).isEqualTo("JOINED");
            send(reached, Nodes.STATUS_OK);
            Nodes.assertReset(source);
        }
    }

    @Test
    void handover_closedPort_repliesNotReachedAndCloses() throws Exception {
        target.close();

        try (Socket source = Nodes.connect(port)) {
            assertThat(read(source, 100)).isEqualTo("NOT_REACHED");
        }
        await("the cable has ended").until(() -> get(relay.cables()).isEmpty());
    }

    @Test
    void handover_beyondTheLimitOfCables_isReset() throws Exception {
        try (Socket first = Nodes.connect(port)) {
            assertThat(read(first, 6)).isEqualTo("JOINED");
            Nodes.assertReset(() -> Nodes.connect(port));
        }
    }

    @Test
    void handover_whileCut_waitsForTheFix() throws Exception {
        Treatment cut = new Treatment(Effect.stall(), Effect.stall());
        get(relay.applyPolicy((_, _, _) -> cut));

        try (Socket source = Nodes.connect(port)) {
            assertSilent(source);
            get(relay.applyPolicy((_, _, _) -> Treatment.OPEN));
            assertThat(read(source, 6)).isEqualTo("JOINED");
        }
    }

    @Test
    void handover_whoseTargetReadsNothing_blocksTheSender() throws Exception {
        try (SocketChannel source =
                        SocketChannel.open(new InetSocketAddress(Nodes.LOOPBACK, port));
                Socket reached = accept(target);
                Selector selector = Selector.open()) {
            assertThat(read(source.socket(), 6)).isEqualTo("JOINED");
            Nodes.shakeHands(source.socket(), reached);
            source.configureBlocking(false).register(selector, SelectionKey.OP_WRITE);
            ByteBuffer chunk = ByteBuffer.allocate(1 << 16);
            long sent = 0;
            while (sent < FLOOD_BYTES && selector.select(_ -> {}, 300) > 0) {
                sent += source.write(chunk.clear());
            }

            assertThat(sent).isLessThan(FLOOD_BYTES);
            reached.getInputStream().skipNBytes(sent);
        }
    }

    @Test
    void handover_toAClosedRelay_closesTheConnection() throws Exception {
        relay.close();

        try (Socket source = Nodes.connect(port)) {
            assertThat(source.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Sharable
    private final class HandingOver extends ChannelInboundHandlerAdapter {
        private final Target destination;

        HandingOver(Target destination) {
            this.destination = destination;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            context.pipeline().remove(this);
            relay.takeOver(
                    new Handover(
                            context.channel(),
                            "me@laptop",
                            "x@h2",
                            destination,
                            ConnectMode.PLAIN,
                            NotResumableReason.UNKNOWN,
                            Optional::empty,
                            outcome -> outcome.name().getBytes(StandardCharsets.UTF_8)));
        }
    }
}
