package io.epmesh.gossip.jgroups;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.ManualIoThread;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.transport.Destination;
import io.epmesh.gossip.transport.Hello;
import java.io.DataOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HexFormat;
import java.util.List;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.Version;
import org.jgroups.protocols.TP;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.ExtendedUUID;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NettyTransportTest {
    private static final PeerId PEER = new PeerId(-1, 7);

    /// A JGroups message in hexadecimal, without the leading version and the trailing payload byte.
    private static final String PACKET =
            "00000003001010047f000001000100000c000000000000000200000000000000"
                    + "02000101701e0000000000000002000000000000000200000000000000010000"
                    + "7f00000100010039003c0004746573740000000001";

    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.1", "2001:db8::1"})
    void address_generated_containsPeerAndSocketAddress(String literal) throws Exception {
        Destination peer =
                new Destination(
                        PEER, 9, new InetSocketAddress(InetAddress.getByName(literal), 65_535));
        Address address = PeerAddress.of(peer);
        assertThat(PeerAddress.read(address)).contains(peer);
        assertThat(PeerAddress.print((ExtendedUUID) address))
                .endsWith("/9@" + peer.listens().getAddress().getHostAddress() + ":65535");
    }

    @Test
    void address_notOurs_isNoPeer() throws Exception {
        assertThat(PeerAddress.read(UUID.randomUUID())).isEmpty();
        assertThat(PeerAddress.read(new IpAddress("127.0.0.1", 1))).isEmpty();
    }

    @Test
    void frame_ofOurStack_isExpected() {
        assertThat(NettyTransport.isExpected(frame(0, Message.BYTES_MSG))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            shorts = {
                Message.EMPTY_MSG,
                Message.OBJ_MSG,
                Message.COMPOSITE_MSG,
                Message.FRAG_MSG,
                Message.NIO_MSG,
                32,
                -1
            })
    void frame_ofAnotherKind_isRefused(short type) {
        assertThat(NettyTransport.isExpected(frame(0, type))).isFalse();
    }

    @Test
    void frame_ofManyMessages_isRefused() {
        assertThat(NettyTransport.isExpected(frame(TP.LIST, Message.BYTES_MSG))).isFalse();
    }

    @Test
    void frame_tooShort_isRefused() {
        assertThat(NettyTransport.isExpected(new byte[4])).isFalse();
    }

    /// The packet comes from JGroups 5.5, so this test also fails if a later release changes the
    /// wire format.
    @Test
    void packet_ofANeighbouringMinorRelease_isAccepted() throws Exception {
        try (TestPeer peer =
                        TestPeer.start(
                                TestPeer.settings("test", 1, InetAddress.getLoopbackAddress(), 0),
                                new ManualIoThread());
                Socket socket = new Socket(peer.address().getAddress(), peer.address().getPort())) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.write(HexFormat.of().parseHex("45504d4702020000"));
            out.writeLong(Hello.mesh("test"));
            out.write(new byte[24]);
            for (int ahead : List.of(2, -1, 0, 1)) {
                byte[] packet = HexFormat.of().parseHex(PACKET);
                out.writeInt(Short.BYTES + packet.length + 1);
                out.writeShort(Version.encode(Version.major, Version.minor + ahead, 0));
                out.write(packet);
                out.write('b' + ahead);
            }
            peer.awaitReceived("c", () -> {});
            assertThat(peer.received()).containsExactly("a", "b", "c");
            assertThat(peer.network.refused()).isOne();
        }
    }

    private static byte[] frame(int flags, short type) {
        return new byte[] {0, 0, (byte) flags, (byte) (type >> 8), (byte) type};
    }
}
