package io.epmesh.core.session;

import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.Tokens;
import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.Frame;
import io.epmesh.api.session.NameCalls;
import io.epmesh.api.session.Nothing;
import io.epmesh.api.session.Part;
import io.epmesh.api.session.PeerCalls;
import io.epmesh.api.session.Request;
import io.epmesh.api.session.SessionHello;
import io.epmesh.api.session.Welcome;
import io.epmesh.base.threads.IoThread;
import io.epmesh.core.mesh.FakeMesh;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Scope;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests clients that never read their answers. If each request held a copy of its list, 64
/// sessions that each ask 16 times for 2,000 mappings would crash the peer.
class UnreadSessionTest {
    private static final Request NAMES =
            Request.of(NameCalls.LIST, new NameCalls.Query(Scope.MESH, Optional.empty()));

    private final CountingMesh mesh = new CountingMesh();
    private final StalledClient client = new StalledClient("192.0.2.1");

    /// A mesh that counts the names read from it.
    private static final class CountingMesh {
        final FakeMesh mesh = new FakeMesh();
        int read;

        CountingMesh() {
            List<NodeEntry> names = FakeMesh.many(20_000);
            mesh.listed =
                    () -> {
                        Iterator<NodeEntry> all = names.iterator();
                        return new Iterator<>() {
                            @Override
                            public boolean hasNext() {
                                return all.hasNext();
                            }

                            @Override
                            public NodeEntry next() {
                                read++;
                                return all.next();
                            }
                        };
                    };
        }
    }

    @AfterEach
    void close() {
        client.finishAndReleaseAll();
    }

    @Test
    void answers_clientReadsNothing_areNotBuiltInAdvance() {
        open(client);
        for (int i = 0; i < 100; i++) {
            send(client, i, NAMES);
        }
        client.runPendingTasks();

        assertThat(client.untaken()).isBetween(1L, 100_000L);
        assertThat(mesh.read).isLessThan(1_000);
        client.takeAll();
        assertThat(mesh.read).isEqualTo(100 * 20_000);
    }

    @Test
    void client_readsNothingForLong_isDisconnected() {
        open(client);
        send(client, 1, NAMES);
        pass(WriteStallTimeout.SECONDS - 1);
        assertThat(client.isOpen()).isTrue();
        pass(1);
        assertThat(client.isOpen()).isFalse();
    }

    /// Netty closes a socket some tasks before it tells the session.
    @Test
    void answer_toASocketThatHasJustClosed_isDropped() {
        IoThread thread = new IoThread("closed");
        try {
            Channel channel =
                    thread.tcpClient()
                            .handler(new ChannelInboundHandlerAdapter())
                            .register()
                            .syncUninterruptibly()
                            .channel();
            channel.close().syncUninterruptibly();
            SessionOutput output = new SessionOutput(channel, new SendScheduler(1_000));

            assertThat(output.write(PeerCalls.PING.encodeAnswer(1, Nothing.NOTHING))).isTrue();
        } finally {
            thread.stop(HANG);
        }
    }

    @Test
    void client_readsSomething_stays() {
        open(client);
        send(client, 1, Request.of(PeerCalls.PING));
        pass(WriteStallTimeout.SECONDS - 1);
        client.takeAll();
        pass(2 * WriteStallTimeout.SECONDS);
        assertThat(client.isOpen()).isTrue();
    }

    @Test
    void sessions_beyondTheirCommonLimit_waitUntilOthersReadTheirs() {
        SendScheduler scheduler = new SendScheduler(1_000);
        StalledClient other = new StalledClient("192.0.2.2");
        other.takeAll();
        SessionOutput first = new SessionOutput(client, scheduler);
        SessionOutput second = new SessionOutput(other, scheduler);
        first.write(names(100));
        List<String> sent = new ArrayList<>();
        second.send(1, Optional::empty, () -> sent.add("second"));
        other.runPendingTasks();
        assertThat(sent).isEmpty();

        client.takeAll();
        other.runPendingTasks();

        assertThat(sent).containsExactly("second");
        other.finishAndReleaseAll();
    }

    /// A result collected from all peers cannot be produced part by part, so it stays in memory
    /// until it is sent.
    @Test
    void retainedAnswers_overTheLimit_areRefusedUntilReleased() {
        SendScheduler scheduler = new SendScheduler(Long.MAX_VALUE);
        SessionOutput unread = new SessionOutput(client, scheduler);
        unread.write(names(2_000));
        for (int i = 0; i < SendScheduler.MAX_RETAINED; i++) {
            unread.send(1, new Object(), Optional::empty, () -> {});
        }
        StalledClient other = new StalledClient("192.0.2.2");
        other.takeAll();
        SessionOutput output = new SessionOutput(other, scheduler);
        List<String> sent = new ArrayList<>();

        output.send(1, new Object(), Optional::empty, () -> sent.add("refused"));
        assertThat(SessionFixture.failure(SessionFixture.frame(other.readOutbound()), 1).code())
                .isEqualTo(ErrorCode.REFUSED.number());
        unread.end();
        output.send(1, new Object(), Optional::empty, () -> sent.add("sent"));
        other.runPendingTasks();

        assertThat(sent).containsExactly("refused", "sent");
        assertThat(other.<Object>readOutbound()).isNull();
        other.finishAndReleaseAll();
        client.takeAll();
    }

    @Test
    void bug_inOneAnswer_endsThatSessionAlone() {
        client.takeAll();
        open(client);
        SendScheduler scheduler = new SendScheduler(1_000);
        List<String> sent = new ArrayList<>();
        SessionOutput broken = new SessionOutput(client, scheduler);
        StalledClient bystander = new StalledClient("192.0.2.2");
        SessionOutput other = new SessionOutput(bystander, scheduler);
        broken.send(
                1,
                () -> {
                    throw new IllegalStateException("a bug, as this test wants it");
                },
                () -> {});
        other.send(1, Optional::empty, () -> sent.add("other"));
        client.runPendingTasks();
        bystander.runPendingTasks();
        assertThat(sent).containsExactly("other");
        assertThat(client.isOpen()).isFalse();
        bystander.finishAndReleaseAll();
    }

    private static Frame names(int count) {
        return NameCalls.LIST.encodeAnswer(1, new Part<>(false, FakeMesh.many(count)));
    }

    private void open(EmbeddedChannel channel) {
        SessionFixture.accept(
                new MeshSessions(
                        mesh.mesh,
                        mesh.mesh.hooks(),
                        () -> Welcome.of("1", "epmesh", "0.1.0"),
                        List::of,
                        new SessionAccess(_ -> false, _ -> true, Tokens.OPERATOR)),
                channel,
                SessionHello.of(""));
    }

    private static void send(EmbeddedChannel channel, long number, Request request) {
        channel.writeInbound(Unpooled.wrappedBuffer(request.encode(number).encode()));
    }

    private void pass(long seconds) {
        client.advanceTimeBy(seconds, TimeUnit.SECONDS);
        client.runScheduledPendingTasks();
        client.runPendingTasks();
    }
}
