package io.epmesh.core;

import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.base.network.Addresses;
import io.epmesh.epmd.handshake.DistributionHandshake;
import io.epmesh.epmd.handshake.HandshakeResult;
import io.epmesh.gossip.discovery.JoinWarnings;
import io.epmesh.gossip.discovery.NetworkSettings;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Regression test: system errors were recognised by their English text, so they were missed in
/// other locales unless the launcher had started the JVM.
@Tag("integration")
class TranslatedErrorsTest {
    @Test
    void errors_inGerman_areRecognized() throws Exception {
        String printed = RestrictedJvm.run("env LANGUAGE=de LC_ALL=C.UTF-8", Errors.class, "");

        assumeTrue(!printed.contains("libc: Connection refused"), "needs libc's German messages");
        assertThat(printed)
                .contains("closed: true", "is in use at 127.0.0.1", "does not have 192.0.2.1 yet");
    }

    static final class Errors {
        private Errors() {}

        static void main() throws Exception {
            InetSocketAddress address;
            try (ServerSocket taken = new ServerSocket(0, 1, Addresses.LOOPBACK_V4)) {
                address = (InetSocketAddress) taken.getLocalSocketAddress();
                bind(address.getAddress(), address.getPort());
                bind(InetAddress.ofLiteral("192.0.2.1"), address.getPort());
            }
            try (Socket _ = new Socket(address.getAddress(), address.getPort())) {
                throw new AssertionError(address + " is still open");
            } catch (ConnectException e) {
                System.out.println("libc: " + e.getMessage());
            }
            try (DistributionHandshake handshake =
                    new DistributionHandshake(HANG, Optional::empty)) {
                var refused =
                        (HandshakeResult.Refused)
                                handshake.reach(address).toCompletableFuture().get();
                System.out.println(refused.reason() + ", closed: " + refused.isPortClosed());
            }
        }

        private static void bind(InetAddress address, int port) {
            try {
                new ServerSocket(port, 1, address).close();
            } catch (IOException e) {
                new JoinWarnings()
                        .failed(
                                "mesh",
                                new NetworkSettings.Place(address, port, Optional.empty()),
                                e);
            }
        }
    }
}
