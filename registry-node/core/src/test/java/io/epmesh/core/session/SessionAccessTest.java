package io.epmesh.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.MeshCodec;
import io.epmesh.api.session.PeerCalls;
import io.epmesh.api.session.Request;
import io.epmesh.api.session.SessionHello;
import io.epmesh.api.session.Welcome;
import io.epmesh.base.system.ClientUser;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests who gets a session.
class SessionAccessTest extends SessionFixture {
    @Test
    void hello_fromAHostThatMayNotRead_getsAnError() {
        MeshSessions sessions = withoutReaders(false);

        accept(sessions, channel, SessionHello.of(""));

        assertFailure(
                read(),
                0,
                ErrorCode.NOT_ALLOWED,
                "192.0.2.1 may not read the mesh. Ask on the peer's host, or add this address to"
                        + " the peer's mesh-read-allow. Keep its other items, by default"
                        + " peers,mapped.");
        assertThat(channel.isOpen()).isFalse();
        assertThat(sessions.open()).isZero();
    }

    @Test
    void hello_fromThisHost_needsNoPermissionToRead() {
        accept(withoutReaders(true), channel, SessionHello.of(""));

        assertThat(MeshCodec.decodeWelcome(read()).peer()).isEqualTo(peer);
    }

    @ParameterizedTest
    @CsvSource({"OTHER, Use sudo", "UNKNOWN, cannot tell which user"})
    void write_ofAnotherUser_isRefusedWithTheCure(ClientUser user, String cure) {
        accept(
                sessions(new SessionAccess(_ -> true, _ -> true, _ -> user, operator)),
                channel,
                SessionHello.of("0123456789abcdef"));
        MeshCodec.decodeWelcome(read());

        send(1, Request.of(PeerCalls.FORGET, "h2"));

        assertThat(failure(read(), 1).text()).startsWith("not allowed").contains(cure);
        assertThat(mesh.writes).isEmpty();
    }

    private MeshSessions withoutReaders(boolean isLocal) {
        return sessions(
                new SessionAccess(_ -> isLocal, _ -> false, _ -> ClientUser.OTHER, operator));
    }

    private MeshSessions sessions(SessionAccess access) {
        return new MeshSessions(
                mesh, mesh.hooks(), () -> Welcome.of(peer, "epmesh", "0.1.0"), List::of, access);
    }
}
