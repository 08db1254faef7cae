package io.epmesh.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.Samples;
import io.epmesh.api.config.Setting;
import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.Frame;
import io.epmesh.api.session.MappingCalls;
import io.epmesh.api.session.MeshCodec;
import io.epmesh.api.session.NameCalls;
import io.epmesh.api.session.Nothing;
import io.epmesh.api.session.Part;
import io.epmesh.api.session.PeerCalls;
import io.epmesh.api.session.Request;
import io.epmesh.api.session.SentMapping;
import io.epmesh.api.session.SessionHello;
import io.epmesh.api.session.Welcome;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.network.RoundTrip;
import io.epmesh.core.mesh.FakeMesh;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.MappingValue;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Scope;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MeshSessionHandlerTest extends SessionFixture {
    @Test
    void accepted_hello_isWelcomed() {
        open(SessionHello.of(""));

        assertThat(MeshCodec.decodeWelcome(read()))
                .isEqualTo(new Welcome(1, Samples.ID_1, "epmesh", "0.1.0", 0));
        assertThat(channel.isOpen()).isTrue();
    }

    @Test
    void request_dependsOnPeersOnASlowLink_isPrecededByADelay() {
        mesh.slowestLink = new RoundTrip(Duration.ofSeconds(1).toNanos());
        welcome();

        for (var call : List.of(PeerCalls.STATUS, NameCalls.TOTALS)) {
            in(call.encodeRequest(7, Nothing.NOTHING));
            channel.runPendingTasks();

            Frame delay = read();
            assertThat(delay.encode()).asHexString().isEqualTo("00000009FA00000007000062A2");
            assertThat(MeshCodec.decodeDelay(delay)).isEqualTo(Duration.ofMillis(25_250));
            assertThat(call.decodeAnswer(read())).isNotNull();
        }
    }

    @Test
    void request_ofAClientWithoutFeatures_isAlsoPrecededByADelay() {
        mesh.slowestLink = new RoundTrip(Duration.ofSeconds(1).toNanos());
        open(new SessionHello(1, 1, "", "", 0));
        MeshCodec.decodeWelcome(read());

        in(PeerCalls.STATUS.encodeRequest(7, Nothing.NOTHING));
        channel.runPendingTasks();

        assertThat(MeshCodec.decodeDelay(read())).isPositive();
        assertThat(PeerCalls.STATUS.decodeAnswer(read())).isEqualTo(Samples.DIVERGED);
    }

    /// After a change of identity, the welcome must carry the new peer id.
    @Test
    void accepted_hello_isWelcomedWithTheCurrentIdentity() {
        MeshSessions sessions = sessions();
        peer = Samples.ID_2;
        accept(sessions, channel, SessionHello.of(""));

        assertThat(MeshCodec.decodeWelcome(read()).peer()).isEqualTo(Samples.ID_2);
    }

    @Test
    void accepted_versionRangeIncludesOurs_isWelcomed() {
        open(new SessionHello(0, 9, "a@h1", "", 0));

        assertThat(MeshCodec.decodeWelcome(read()).version()).isEqualTo(1);
    }

    @Test
    void accepted_noCommonVersion_endsWithError() {
        open(new SessionHello(2, 3, "", "", 0));

        assertFailure(
                read(),
                0,
                ErrorCode.VERSION,
                "protocol versions: 2..3 (expected: a range that includes 1)");
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void accepted_malformedHello_endsWithError() {
        ByteBuf body = Unpooled.wrappedBuffer(new byte[] {77, 0, 1});
        sessions().accepted(channel, body, new FakeRegistrar());
        body.release();

        assertFailure(read(), 0, ErrorCode.MALFORMED, "max: 0 bytes are left (expected: 2)");
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void accepted_sessionsFromElsewhere_areBounded() {
        local = false;
        MeshSessions sessions = sessions();
        List<EmbeddedChannel> channels = new ArrayList<>();
        for (int i = 0; i < 256; i++) {
            channels.add(new AddressedChannel("192.0.2." + (2 + i % 4)));
            accept(sessions, channels.getLast(), SessionHello.of(""));
        }
        accept(sessions, channel, SessionHello.of(""));
        assertFailure(
                read(),
                0,
                ErrorCode.BUSY,
                "too many sessions from 192.0.2.1, or from all other hosts together. Close some, or"
                        + " try again later.");

        channels.getFirst().finishAndReleaseAll();
        EmbeddedChannel next = new AddressedChannel("192.0.2.2");
        accept(sessions, next, SessionHello.of(""));
        assertThat(next.isOpen()).isTrue();
        channels.add(next);
        channels.forEach(EmbeddedChannel::finishAndReleaseAll);
    }

    @Test
    void names_withASelection_areThoseOfAnyOfItsGlobs() {
        welcome();

        assertThat(selected(1, "nobody@*", "*@h2"))
                .isEqualTo(new Part<>(false, List.of(Samples.MAPPED)));
        assertThat(selected(2)).isEqualTo(new Part<>(false, List.of()));
    }

    private Object selected(int number, String... globs) {
        var selection = new NameCalls.Selection(List.of(globs), Optional.empty());
        send(
                number,
                Request.of(
                        NameCalls.LIST,
                        new NameCalls.Query(Scope.MESH, Optional.empty(), Optional.of(selection))));
        return answer(number);
    }

    @Test
    void reads_byteByByte_areAnswered() {
        welcome();
        sendByteByByte(
                7, Request.of(NameCalls.LIST, new NameCalls.Query(Scope.MESH, Optional.of("a*"))));
        assertThat(answer(7)).isEqualTo(new Part<>(false, List.of(Samples.LIVE)));
        sendByteByByte(
                8, Request.of(NameCalls.LIST, new NameCalls.Query(Scope.LOCAL, Optional.empty())));
        assertThat(answer(8)).isEqualTo(new Part<>(false, List.of(Samples.LIVE)));
        sendByteByByte(9, Request.of(NameCalls.LOOKUP, "b@h2"));
        assertThat(answer(9)).isEqualTo(Optional.of(Samples.MAPPED));
        sendByteByByte(10, Request.of(NameCalls.LOOKUP, "nobody"));
        assertThat(answer(10)).isEqualTo(Optional.empty());
        sendByteByByte(11, Request.of(PeerCalls.LIST));
        assertThat(answer(11)).isEqualTo(new Part<>(false, List.of(Samples.SELF, Samples.SILENT)));
        sendByteByByte(12, Request.of(MappingCalls.LIST, MappingCalls.Query.ALL));
        assertThat(answer(12)).isEqualTo(new Part<>(false, List.of(Samples.MAPPING)));
        sendByteByByte(13, Request.of(PeerCalls.STATUS));
        assertThat(answer(13)).isEqualTo(Samples.DIVERGED);
        sendByteByByte(14, Request.of(PeerCalls.CONFIG));
        assertThat(answer(14)).isEqualTo(new Part<>(false, List.of(SETTING)));
        sendByteByByte(15, Request.of(PeerCalls.PING));
        assertThat(answer(15)).isEqualTo(Nothing.NOTHING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "another-token-of-16", "0123456789abcde"})
    void writes_withoutTheOperatorsToken_areNotAllowed(String token) throws IOException {
        operator = operator();
        open(SessionHello.of(token));
        MeshCodec.decodeWelcome(read());
        send(
                1,
                Request.of(
                        MappingCalls.ADD,
                        new SentMapping(
                                "b@h2",
                                new MappingValue(Optional.of("db.test"), 8002, false, false))));
        send(2, Request.of(MappingCalls.REMOVE, "b@h2"));
        send(3, Request.of(PeerCalls.FORGET, "h3"));
        send(4, Request.of(PeerCalls.LEAVE));
        send(
                5,
                Request.of(
                        MappingCalls.OVERRIDE,
                        new SentMapping(
                                "b@h2", new MappingValue(Optional.empty(), 8002, false, false))));
        send(
                6,
                Request.of(
                        MappingCalls.ADD_LATE,
                        new MappingCalls.AddLate(
                                new SentMapping(
                                        "b@h2",
                                        new MappingValue(Optional.empty(), 8002, false, false)),
                                Instant.EPOCH)));
        send(
                7,
                Request.of(
                        MappingCalls.REMOVE_LATE,
                        new MappingCalls.RemoveLate("b@h2", Instant.EPOCH)));

        for (long request = 1; request <= 7; request++) {
            assertFailure(read(), request, ErrorCode.NOT_ALLOWED, operator.refusal());
        }
        assertThat(mesh.writes).isEmpty();
        send(5, Request.of(PeerCalls.CONFIG));
        assertThat(answer(5)).isEqualTo(new Part<>(false, List.of(SETTING)));
    }

    @Test
    void writes_withTheOperatorsToken_reachTheMesh() throws IOException {
        operator = operator();
        open(SessionHello.of(operator.token()));
        MeshCodec.decodeWelcome(read());
        send(1, Request.of(PeerCalls.LEAVE));

        assertThat(answer(1)).isEqualTo(Nothing.NOTHING);
        assertThat(mesh.writes).containsExactly("leave");
    }

    @Test
    void leave_isAnsweredBeforeThePeerStops() throws IOException {
        welcome();
        mesh.stop = () -> channel.close().syncUninterruptibly();
        send(1, Request.of(PeerCalls.LEAVE));

        assertThat(answer(1)).isEqualTo(Nothing.NOTHING);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void writes_fromElsewhere_areNotAllowedWithTheTokenEither() throws IOException {
        operator = operator();
        local = false;
        open(SessionHello.of(operator.token()));
        MeshCodec.decodeWelcome(read());
        send(1, Request.of(PeerCalls.LEAVE));

        assertFailure(
                read(),
                1,
                ErrorCode.NOT_ALLOWED,
                "not allowed from another host. Run the command on the peer's host.");
    }

    @Test
    void hello_asText_hidesTheToken() {
        assertThat(SessionHello.of("0123456789abcdef").toString())
                .doesNotContain("0123456789abcdef");
    }

    @Test
    void writes_fromThisHost_reachTheMesh() {
        welcome();
        send(
                1,
                Request.of(
                        MappingCalls.ADD,
                        new SentMapping(
                                "b@h2",
                                new MappingValue(Optional.of("db.test"), 8002, false, false))));
        send(
                2,
                Request.of(
                        MappingCalls.ADD,
                        new SentMapping(
                                "c@h2", new MappingValue(Optional.empty(), 8003, false, false))));
        send(3, Request.of(MappingCalls.REMOVE, "b@h2"));
        send(4, Request.of(PeerCalls.FORGET, "h3"));
        send(5, Request.of(PeerCalls.LEAVE));

        for (long request = 1; request <= 5; request++) {
            assertThat(answer(request)).isEqualTo(request == 3 ? true : Nothing.NOTHING);
        }
        assertThat(mesh.writes)
                .containsExactly(
                        "add b@h2 db.test 8002",
                        "add c@h2 - 8003",
                        "remove b@h2",
                        "forget h3",
                        "leave");
    }

    @Test
    void localOnlyRequests_fromAnotherHost_areNotAllowedAndTheSessionGoesOn() {
        local = false;
        welcome();
        send(
                1,
                Request.of(
                        MappingCalls.ADD,
                        new SentMapping(
                                "b@h2", new MappingValue(Optional.empty(), 8002, false, false))));
        send(2, Request.of(MappingCalls.REMOVE, "b@h2"));
        send(3, Request.of(PeerCalls.FORGET, "h3"));
        send(4, Request.of(PeerCalls.LEAVE));
        send(5, Request.of(PeerCalls.CONFIG));
        send(
                6,
                Request.of(
                        MappingCalls.ADD_LATE,
                        new MappingCalls.AddLate(
                                new SentMapping(
                                        "b@h2",
                                        new MappingValue(Optional.empty(), 8002, false, false)),
                                Instant.EPOCH)));
        send(
                7,
                Request.of(
                        MappingCalls.REMOVE_LATE,
                        new MappingCalls.RemoveLate("b@h2", Instant.EPOCH)));

        for (long request = 1; request <= 7; request++) {
            assertFailure(
                    read(),
                    request,
                    ErrorCode.NOT_ALLOWED,
                    "not allowed from another host. Run the command on the peer's host.");
        }
        assertThat(mesh.writes).isEmpty();
        send(6, Request.of(PeerCalls.PING));
        assertThat(answer(6)).isEqualTo(Nothing.NOTHING);
    }

    @Test
    void writes_refusedOrUnknown_sayWhetherTheyMayHaveHappened() {
        welcome();
        mesh.result = CompletableFuture.completedFuture(new WriteOutcome.Refused("disk full"));
        send(1, Request.of(MappingCalls.REMOVE, "b@h2"));
        assertFailure(read(), 1, ErrorCode.REFUSED, "disk full");
        mesh.result = CompletableFuture.completedFuture(new WriteOutcome.Unknown("slow disk"));
        send(2, Request.of(MappingCalls.REMOVE, "b@h2"));
        assertFailure(read(), 2, ErrorCode.OUTCOME_UNKNOWN, "slow disk");
        mesh.result =
                CompletableFuture.failedFuture(new IllegalStateException("a bug, on purpose"));
        send(3, Request.of(MappingCalls.REMOVE, "b@h2"));
        assertFailure(read(), 3, ErrorCode.INTERNAL, "internal error in the peer; see its log");
    }

    @Test
    void badArguments_areNamedAndTheSessionGoesOn() {
        welcome();
        send(
                1,
                Request.of(
                        MappingCalls.ADD,
                        new SentMapping(
                                "b", new MappingValue(Optional.empty(), 8002, false, false))));
        assertFailure(
                read(),
                1,
                ErrorCode.BAD_ARGUMENT,
                "node name: 'b' (expected: exactly one @, as in name@host)");
        send(
                2,
                Request.of(
                        MappingCalls.ADD,
                        new SentMapping(
                                "b@h2", new MappingValue(Optional.empty(), 0, false, false))));
        assertFailure(read(), 2, ErrorCode.BAD_ARGUMENT, "port: 0 (expected: 1..65535)");
        send(
                3,
                Request.of(
                        MappingCalls.ADD,
                        new SentMapping(
                                "b@h2", new MappingValue(Optional.of("a b"), 1, false, false))));
        assertThat(failure(read(), 3).code()).isEqualTo(ErrorCode.BAD_ARGUMENT.number());
        send(4, Request.of(NameCalls.LIST, new NameCalls.Query(Scope.MESH, Optional.of(""))));
        assertThat(failure(read(), 4).code()).isEqualTo(ErrorCode.BAD_ARGUMENT.number());
        send(5, Request.of(PeerCalls.FORGET, " "));
        assertThat(failure(read(), 5).code()).isEqualTo(ErrorCode.BAD_ARGUMENT.number());
        assertThat(mesh.writes).isEmpty();
        send(6, Request.of(PeerCalls.PING));
        assertThat(answer(6)).isEqualTo(Nothing.NOTHING);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 31, 35, 44, 56, 128, 255})
    void unknownType_isAnsweredAndTheSessionGoesOn(int type) {
        welcome();
        in(new Frame(type, 5, new FieldWriter().u32(1).toBuffer()));
        assertFailure(
                read(),
                5,
                ErrorCode.UNKNOWN_TYPE,
                "request type: %d (expected: a type of protocol version 1)".formatted(type));
        send(6, Request.of(PeerCalls.PING));
        assertThat(answer(6)).isEqualTo(Nothing.NOTHING);
    }

    @Test
    void malformedBody_endsTheSessionWithItsNumber() {
        welcome();
        in(new Frame(NameCalls.LOOKUP.type(), 5, new FieldWriter().u16(3).toBuffer()));

        assertFailure(read(), 5, ErrorCode.MALFORMED, "node: 0 bytes are left (expected: 3)");
        assertThat(channel.isOpen()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4, 65_537, -1})
    void lengthOutOfRange_endsTheSessionAtOnce(int length) {
        welcome();
        channel.writeInbound(Unpooled.buffer().writeInt(length));

        assertThat(failure(read(), 0).code()).isEqualTo(ErrorCode.MALFORMED.number());
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void manyNames_comeInPartsOfOrderedFrames() {
        mesh.names = FakeMesh.many(2_345);
        welcome();
        send(1, Request.of(NameCalls.LIST, new NameCalls.Query(Scope.MESH, Optional.empty())));
        List<String> nodes = new ArrayList<>();
        int parts = 0;
        for (boolean more = true; more; parts++) {
            Frame frame = read();
            assertThat(frame.request()).isEqualTo(1);
            Part<NodeEntry> part = NameCalls.LIST.decodeAnswer(frame);
            part.elements().forEach(n -> nodes.add(n.node().toString()));
            more = part.more();
        }

        assertThat(parts).isGreaterThan(20);
        assertThat(nodes)
                .containsExactlyElementsOf(
                        mesh.names.stream().map(n -> n.node().toString()).toList());
    }

    @Test
    void manyNames_noneMatches_scansThemInSteps() {
        mesh.names = FakeMesh.many(5_000);
        welcome();
        send(1, Request.of(NameCalls.LIST, new NameCalls.Query(Scope.MESH, Optional.of("zzz"))));

        assertThat(answer(1)).isEqualTo(new Part<>(true, List.of()));
        assertThat(answer(1)).isEqualTo(new Part<>(true, List.of()));
        assertThat(answer(1)).isEqualTo(new Part<>(false, List.of()));
    }

    @Test
    void requestsInFlight_areBoundedAndTheRestWaits() {
        CompletableFuture<WriteOutcome> slow = new CompletableFuture<>();
        mesh.result = slow;
        welcome();
        for (int i = 0; i < 20; i++) {
            send(i, Request.of(MappingCalls.REMOVE, "n%d@h".formatted(i)));
        }
        assertThat(mesh.writes).hasSize(MeshSessionHandler.MAX_IN_FLIGHT);
        assertThat(channel.config().isAutoRead()).isFalse();

        slow.complete(new WriteOutcome.Done());
        channel.runPendingTasks();

        assertThat(mesh.writes).hasSize(20);
        assertThat(channel.config().isAutoRead()).isTrue();
        List<Long> answered = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            Frame frame = read();
            assertThat(answer(frame)).isEqualTo(true);
            answered.add(frame.request());
        }
        assertThat(answered).doesNotHaveDuplicates();
    }

    @Test
    void clientThatDoesNotRead_holdsUpItselfOnly() {
        mesh.names = FakeMesh.many(500);
        welcome();
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        send(1, Request.of(NameCalls.LIST, new NameCalls.Query(Scope.MESH, Optional.empty())));
        send(2, Request.of(PeerCalls.PING));
        assertThat(channel.outboundMessages()).isEmpty();
        assertThat(channel.config().isAutoRead()).isFalse();

        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
        channel.runPendingTasks();

        List<Object> answers = new ArrayList<>();
        for (ByteBuf bytes = channel.readOutbound();
                bytes != null;
                bytes = channel.readOutbound()) {
            answers.add(answer(frame(bytes)));
        }
        assertThat(answers).hasSize(6).contains(Nothing.NOTHING);
        assertThat(channel.config().isAutoRead()).isTrue();
    }

    @Test
    void answerBeyondAFrame_isTooLarge() {
        String long64 = "x".repeat(65_535);
        sessionsOf(List.of(new Setting(long64, long64, long64)), 6);
        MeshCodec.decodeWelcome(read());
        send(1, Request.of(PeerCalls.CONFIG));

        assertThat(failure(read(), 1).code()).isEqualTo(ErrorCode.TOO_LARGE.number());
        send(2, Request.of(PeerCalls.PING));
        assertThat(answer(2)).isEqualTo(Nothing.NOTHING);
    }
}
