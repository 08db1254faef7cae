package io.epmesh.cli.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.api.session.MeshClientException;
import io.epmesh.base.system.OwnAddresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;

/// Recognizes Erlang's epmd without making it log anything, in the same way as the Erlang client.
/// An epmd accepts the registration of a name with an `@`, and a peer refuses it.
final class ErlangsEpmd {
    private ErlangsEpmd() {}

    /// Whether an epmd answers at a port of this host. If nothing listens, the caller's own attempt
    /// to connect shows why.
    static boolean holds(int port, Duration timeout) throws MeshClientException {
        int millis = Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE);
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(OwnAddresses.loopback(), port), millis);
            socket.setSoTimeout(millis);
            socket.getOutputStream().write(registration());
            byte[] tagAndResult = socket.getInputStream().readNBytes(2);
            return tagAndResult.length == 2 && tagAndResult[1] == 0;
        } catch (SocketTimeoutException _) {
            throw new MeshClientException.Unreachable("nothing answers in time at port " + port);
        } catch (IOException _) {
            return false;
        }
    }

    /// An ALIVE2_REQ for a hidden node without a port. Commands cannot use `EpmdClient`, because
    /// loading Netty would slow their start.
    private static byte[] registration() {
        byte[] name = ("epmesh@" + Long.toHexString(System.nanoTime())).getBytes(UTF_8);
        int length = 13 + name.length;
        return ByteBuffer.allocate(2 + length)
                .putShort((short) length)
                .put(new byte[] {'x', 0, 0, 'H', 0, 0, 6, 0, 5})
                .putShort((short) name.length)
                .put(name)
                .array();
    }
}
