package io.epmesh.addon.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.api.CableCalls;
import io.epmesh.addon.relay.api.CableRow;
import io.epmesh.addon.relay.api.CableSamples;
import io.epmesh.addon.relay.api.Endpoint;
import io.epmesh.api.Samples;
import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.Nothing;
import io.epmesh.api.session.Part;
import io.epmesh.api.session.PeerCalls;
import io.epmesh.api.session.Request;
import io.epmesh.core.session.SessionFixture;
import io.netty.buffer.Unpooled;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests the requests for routes and cables on a peer whose relay is off.
class RelaySessionsTest extends SessionFixture {
    private static final Request CONNECT =
            Request.of(
                    CableCalls.CONNECT,
                    new CableCalls.Connect("b@h2", CableCalls.Mode.PLAIN, Optional.empty()));
    private static final String NOT_ALONE =
            "connect: with other requests (expected: as the only one of its session)";

    RelaySessionsTest() {
        super(new FakeRelayMesh());
    }

    @Test
    void reads_byteByByte_areAnswered() {
        welcome();
        sendByteByByte(
                16,
                Request.of(CableCalls.ROUTE, new CableCalls.Route("b@h2", CableCalls.Family.IPV4)));
        assertThat(answer(16))
                .isEqualTo(
                        Optional.of(new Endpoint(Samples.MAPPED.address(), Samples.MAPPED.port())));
        sendByteByByte(
                17,
                Request.of(
                        CableCalls.ROUTE, new CableCalls.Route("nobody", CableCalls.Family.IPV6)));
        assertThat(answer(17)).isEqualTo(Optional.empty());
        sendByteByByte(16, Request.of(CableCalls.LIST));
        assertThat(answer(16))
                .isEqualTo(new Part<>(false, CableRow.rows(CableSamples.CABLES).toList()));
    }

    @Test
    void connect_afterAnotherRequest_isRefused() {
        welcome();
        send(1, Request.of(PeerCalls.PING));
        assertThat(answer(1)).isEqualTo(Nothing.NOTHING);

        send(2, CONNECT);

        assertFailure(read(), 2, ErrorCode.BAD_ARGUMENT, NOT_ALONE);
    }

    @Test
    void connect_withBytesAfterIt_isRefused() {
        welcome();

        channel.writeInbound(Unpooled.copiedBuffer(CONNECT.encode(1).encode(), new byte[1]));

        assertFailure(read(), 1, ErrorCode.BAD_ARGUMENT, NOT_ALONE);
    }
}
