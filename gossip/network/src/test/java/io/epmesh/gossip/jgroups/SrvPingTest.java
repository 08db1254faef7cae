package io.epmesh.gossip.jgroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import javax.naming.NamingException;
import javax.naming.directory.InitialDirContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class SrvPingTest {
    /// The JDK asks four times, for 15 s in all, unless it knows our retry property.
    @Test
    @SuppressWarnings("BanJNDI") // the server never answers, and DNS carries no Java objects
    void silentNameServer_isAskedTwice() throws Exception {
        try (DatagramChannel server = DatagramChannel.open()) {
            server.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
                    .configureBlocking(false);
            InitialDirContext context =
                    SrvPing.context("dns://127.0.0.1:" + server.socket().getLocalPort());

            assertThatThrownBy(
                            () -> context.getAttributes("_gossip._tcp.test", new String[] {"SRV"}))
                    .isInstanceOf(NamingException.class);
            context.close();
            int queries = 0;
            while (server.receive(ByteBuffer.allocate(512)) != null) {
                queries++;
            }
            assertThat(queries).isEqualTo(2);
        }
    }
}
