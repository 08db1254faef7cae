package io.epmesh.epmd.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.epmesh.epmd.client.EpmdResult.OfAlive;
import io.epmesh.epmd.client.EpmdResult.OfKill;
import io.epmesh.epmd.client.EpmdResult.OfLookup;
import io.epmesh.epmd.client.EpmdResult.OfNames;
import io.epmesh.epmd.protocol.EpmdRequest;
import io.epmesh.epmd.protocol.EpmdResponse.Alive2Result;
import io.epmesh.epmd.protocol.EpmdResponse.NamesListing;
import io.epmesh.epmd.protocol.EpmdResponse.PortFound;
import io.epmesh.epmd.protocol.EpmdResponse.PortNotFound;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.ProtocolViolation;
import io.epmesh.epmd.protocol.RequestCodec;
import io.epmesh.epmd.protocol.ResponseCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Sends requests to an EPMD server, ours or OTP's, each over its own connection. Blocking, for
/// tests and tools. Thread-safe.
///
/// @param server the server's address
/// @param timeout positive; limits each whole request, from connecting to the end of the reply
/// @param connectTimeout positive; limits connecting
public record EpmdClient(InetSocketAddress server, Duration timeout, Duration connectTimeout) {
    /// Longest reply to read. NAMES of 65,536 nodes with the longest names takes 70 MB.
    private static final int MAX_REPLY = 128 << 20;

    public EpmdClient(InetSocketAddress server, Duration timeout) {
        this(server, timeout, timeout);
    }

    /// Sends a request and reads the whole reply. Callers report an empty reply as
    /// [EpmdResult.Ignored].
    ByteBuf ask(EpmdRequest request) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        try (Socket socket = send(request)) {
            return read(socket, MAX_REPLY, deadline);
        }
    }

    private Socket send(EpmdRequest request) throws IOException {
        ByteBuf bytes = Unpooled.buffer();
        RequestCodec.encode(request, bytes);
        Socket socket = new Socket();
        try {
            socket.connect(server, Math.toIntExact(Math.max(1, connectTimeout.toMillis())));
            socket.getOutputStream().write(bytes.array(), 0, bytes.readableBytes());
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /// Reads until the stream ends or the given number of bytes has arrived.
    private static ByteBuf read(Socket socket, int max, long deadline) throws IOException {
        InputStream in = socket.getInputStream();
        ByteArrayOutputStream reply = new ByteArrayOutputStream();
        byte[] chunk = new byte[Math.min(max, 8192)];
        while (reply.size() < max) {
            long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            if (left <= 0) {
                throw new SocketTimeoutException("no complete reply in time");
            }
            socket.setSoTimeout(Math.toIntExact(left));
            int n = in.read(chunk, 0, Math.min(chunk.length, max - reply.size()));
            if (n < 0) {
                break;
            }
            reply.write(chunk, 0, n);
        }
        return Unpooled.wrappedBuffer(reply.toByteArray());
    }

    /// Asks for the names of the server's host.
    ///
    /// @return [EpmdResult.Listed] if it answered
    public OfNames names() {
        try {
            ByteBuf reply = ask(new EpmdRequest.Names());
            if (!reply.isReadable()) {
                return new EpmdResult.Ignored();
            }
            NamesListing listing = ResponseCodec.decodeNames(reply);
            return new EpmdResult.Listed(listing.epmdPort(), listing.names());
        } catch (IOException | ProtocolViolation e) {
            return unavailable(e);
        }
    }

    /// Asks for the port of a node.
    ///
    /// @param name a short name, or a full one if the server is ours
    /// @return [EpmdResult.Found] or [EpmdResult.NotFound] if it answered
    public OfLookup lookup(NodeName name) {
        try {
            ByteBuf reply = ask(new EpmdRequest.PortPlease2(name));
            if (!reply.isReadable()) {
                return new EpmdResult.Ignored();
            }
            return switch (ResponseCodec.decodePort2(reply)) {
                case PortFound(NodeName found, PortInfo info) -> new EpmdResult.Found(found, info);
                case PortNotFound() -> new EpmdResult.NotFound();
            };
        } catch (IOException | ProtocolViolation e) {
            return unavailable(e);
        }
    }

    /// Registers a name, for as long as the connection in the result is open.
    ///
    /// @param name the short name
    /// @param info what lookups of it return
    /// @return [EpmdResult.Registered] or [EpmdResult.Refused] if it answered
    public OfAlive alive(NodeName name, PortInfo info) {
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            Socket socket = send(new EpmdRequest.Alive2(name, info));
            OfAlive result = alive(socket, deadline);
            if (!(result instanceof EpmdResult.Registered)) {
                socket.close();
            }
            return result;
        } catch (IOException e) {
            return unavailable(e);
        }
    }

    private OfAlive alive(Socket socket, long deadline) {
        try {
            ByteBuf tag = read(socket, 1, deadline);
            if (!tag.isReadable()) {
                return new EpmdResult.Ignored();
            }
            int rest = ResponseCodec.alive2ResponseLength(tag.getUnsignedByte(0)) - 1;
            ByteBuf reply = Unpooled.wrappedBuffer(tag, read(socket, rest, deadline));
            Alive2Result alive = ResponseCodec.decodeAlive2(reply);
            return alive.result() == 0
                    ? new EpmdResult.Registered(new AliveConnection(socket, alive.creation()))
                    : new EpmdResult.Refused();
        } catch (IOException | ProtocolViolation e) {
            return unavailable(e);
        }
    }

    /// Asks the server to exit.
    ///
    /// @return [EpmdResult.Killed] or [EpmdResult.LivingNodes] if it answered
    public OfKill kill() {
        try {
            return switch (ask(new EpmdRequest.Kill()).toString(US_ASCII)) {
                case "OK" -> new EpmdResult.Killed();
                case "NO" -> new EpmdResult.LivingNodes();
                case "" -> new EpmdResult.Ignored();
                case String other -> unexpected(other);
            };
        } catch (IOException e) {
            return unavailable(e);
        }
    }

    private EpmdResult.Unavailable unexpected(String reply) {
        return new EpmdResult.Unavailable(
                "%s replied \"%s\""
                        .formatted(server, reply.substring(0, Math.min(20, reply.length()))));
    }

    private EpmdResult.Unavailable unavailable(Exception e) {
        return new EpmdResult.Unavailable(server + ": " + e.getMessage());
    }
}
