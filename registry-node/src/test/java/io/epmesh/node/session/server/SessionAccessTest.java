package io.epmesh.node.session.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.node.session.protocol.Answer;
import io.epmesh.node.session.protocol.ErrorCode;
import io.epmesh.node.session.protocol.MeshCodec;
import io.epmesh.node.session.protocol.Request;
import io.epmesh.node.session.protocol.SessionHello;
import io.epmesh.node.session.protocol.Welcome;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests who gets a session, and who may have it connected to a node.
class SessionAccessTest extends SessionFixture {
    private static final Request CONNECT =
            new Request.Connect("b@h2", Request.Connect.Mode.PLAIN, Optional.empty());
    private static final String NOT_ALONE =
            "connect: with other requests (expected: as the only one of its session)";

    @Test
    void hello_fromAHostThatMayNotRead_getsAnError() {
        MeshSessions sessions = withoutReaders(false);

        accept(sessions, channel, SessionHello.of(""));

        assertFailure(
                read(),
                0,
                ErrorCode.NOT_ALLOWED,
                "192.0.2.1 may not read the mesh. Ask on the peer's host, or add this address to"
                        + " the peer's mesh-read-allow.");
        assertThat(channel.isOpen()).isFalse();
        assertThat(sessions.open()).isZero();
    }

    @Test
    void hello_fromThisHost_needsNoPermissionToRead() {
        accept(withoutReaders(true), channel, SessionHello.of(""));

        assertThat(MeshCodec.decodeWelcome(read()).peer()).isEqualTo(peer);
    }

    @Test
    void connect_afterAnotherRequest_isRefused() {
        welcome();
        send(1, new Request.Ping());
        assertThat(answer(1)).isEqualTo(new Answer.Done());

        send(2, CONNECT);

        assertFailure(read(), 2, ErrorCode.BAD_ARGUMENT, NOT_ALONE);
    }

    @Test
    void connect_withBytesAfterIt_isRefused() {
        welcome();

        channel.writeInbound(
                Unpooled.copiedBuffer(MeshCodec.encodeRequest(1, CONNECT).encode(), new byte[1]));

        assertFailure(read(), 1, ErrorCode.BAD_ARGUMENT, NOT_ALONE);
    }

    private MeshSessions withoutReaders(boolean isLocal) {
        return new MeshSessions(
                mesh,
                mesh,
                Optional.empty(),
                () -> Welcome.of(peer, "epmesh", "0.1.0"),
                List::of,
                new SessionAccess(_ -> isLocal, _ -> false, operator));
    }
}
