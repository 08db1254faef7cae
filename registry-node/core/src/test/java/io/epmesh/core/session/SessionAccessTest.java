package io.epmesh.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.MeshCodec;
import io.epmesh.api.session.SessionHello;
import io.epmesh.api.session.Welcome;
import java.util.List;
import org.junit.jupiter.api.Test;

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
                "192.0.2.1 may not read the mesh. Ask on the peer's host, map a node of this"
                        + " address with 'epmesh add-node --member', or add the address to the"
                        + " peer's mesh-read-allow. Keep its other items, by default"
                        + " peers,mapped.");
        assertThat(channel.isOpen()).isFalse();
        assertThat(sessions.open()).isZero();
    }

    @Test
    void hello_fromThisHost_needsNoPermissionToRead() {
        accept(withoutReaders(true), channel, SessionHello.of(""));

        assertThat(MeshCodec.decodeWelcome(read()).peer()).isEqualTo(peer);
    }

    private MeshSessions withoutReaders(boolean isLocal) {
        return sessions(new SessionAccess(_ -> isLocal, _ -> false, operator));
    }

    private MeshSessions sessions(SessionAccess access) {
        return new MeshSessions(
                mesh, mesh.hooks(), () -> Welcome.of(peer, "epmesh", "0.1.0"), List::of, access);
    }
}
