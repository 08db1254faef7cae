package io.epmesh.gossip.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.epmesh.gossip.discovery.JoinProblems;
import io.epmesh.gossip.transport.PortCounters;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// If two peers dial each other at once, JGroups closes one of the connections. That is no reason
/// to tell the operator to check the key.
final class StackSocketTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void dial_endsWithoutAnAnswer_isAProblemUnlessThisPeerClosedIt(boolean isClosedHere)
            throws IOException {
        JoinProblems problems = new JoinProblems();
        try (var sockets = new StackSockets(problems, new PortCounters(), StackSocketTest::noHint);
                var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var address = (InetSocketAddress) other.getLocalSocketAddress();
            Socket dial = new StackSocket(sockets);
            dial.connect(address);
            InputStream in = dial.getInputStream();

            (isClosedHere ? dial : other.accept()).close();

            assertThatIOException().isThrownBy(in::read);
            assertThat(problems.failedAfterConnecting(address)).isEqualTo(!isClosedHere);
        }
    }

    private static void noHint(InetSocketAddress address) {
        throw new AssertionError("unreachable: " + address);
    }
}
