package io.epmesh.epmd;

import static io.epmesh.base.Waits.HANG_MILLIS;
import static io.epmesh.base.Waits.await;

import io.epmesh.epmd.protocol.Golden;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A raw client connection to a server. Reads have a timeout, so that a test cannot hang.
public final class Wire implements AutoCloseable {
    private static final int SILENCE_MILLIS = 100;

    private final Socket socket = new Socket();

    public Wire(InetAddress address, int port) throws IOException {
        this(null, address, port);
    }

    /// @param source address to connect from; null lets the system choose
    public Wire(@Nullable InetAddress source, InetAddress address, int port) throws IOException {
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(HANG_MILLIS);
        if (source != null) {
            socket.bind(new InetSocketAddress(source, 0));
        }
        socket.connect(new InetSocketAddress(address, port), HANG_MILLIS);
    }

    public static Wire to(EpmdServer server) throws IOException {
        return new Wire(InetAddress.getLoopbackAddress(), server.port());
    }

    /// Waits until the server has accepted this many connections, and has set them up.
    public static void awaitAccepted(EpmdServer server, int count) {
        await().until(() -> server.statistics().connections() >= count);
        CompletableFuture.runAsync(() -> {}, server.executor()).join();
    }

    public Wire send(String hex) throws IOException {
        return send(Golden.hex(hex));
    }

    public Wire send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        return this;
    }

    /// Writes, unless the server has already closed.
    public void sendIfOpen(byte[] bytes) throws IOException {
        try {
            send(bytes);
        } catch (SocketException closed) {
            assertClosed(closed);
        }
    }

    /// Half-closes, unless the server has already closed.
    void endOutputIfOpen() throws IOException {
        try {
            socket.shutdownOutput();
        } catch (SocketException closed) {
            assertClosed(closed);
        }
    }

    private static void assertClosed(SocketException closed) throws SocketException {
        if (!String.valueOf(closed.getMessage()).matches(".*(reset|Broken pipe|not connected).*")) {
            throw closed;
        }
    }

    Wire endOutput() throws IOException {
        socket.shutdownOutput();
        return this;
    }

    /// Closes the connection normally.
    public void hangUp() throws IOException {
        socket.close();
    }

    /// Resets the connection.
    public void reset() throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    /// Reads this many bytes, as hex; fewer if the stream ends.
    public String read(int length) throws IOException {
        return HexFormat.of().formatHex(socket.getInputStream().readNBytes(length));
    }

    /// Reads all bytes until the server closes, as hex.
    public String readAll() throws IOException {
        return HexFormat.of().formatHex(socket.getInputStream().readAllBytes());
    }

    /// Whether neither a byte nor the end arrives within a tenth of a second.
    boolean isSilent() throws IOException {
        socket.setSoTimeout(SILENCE_MILLIS);
        try {
            return socket.getInputStream().read() < -1;
        } catch (SocketTimeoutException nothing) {
            return true;
        } finally {
            socket.setSoTimeout(HANG_MILLIS);
        }
    }

    /// Reads at most this many bytes, as hex; fewer if the connection ends or is reset.
    public String readUntilEnd(int max) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            while (bytes.size() < max) {
                int next = socket.getInputStream().read();
                if (next < 0) {
                    break;
                }
                bytes.write(next);
            }
        } catch (SocketException reset) {
            // A server that closes with unread input resets the connection: treat it as an end.
            assertClosed(reset);
        }
        return HexFormat.of().formatHex(bytes.toByteArray());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
