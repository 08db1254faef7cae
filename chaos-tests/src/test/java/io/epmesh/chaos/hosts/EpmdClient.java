package io.epmesh.chaos.hosts;

import static io.epmesh.chaos.hosts.Polling.HANG;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/// Sends EPMD requests from the calling thread, which is inside a host's network. It encodes them
/// directly from Erlang's protocol specification, because the project's own codec is under test.
public final class EpmdClient {
    private static final int PORT = 4369;

    private EpmdClient() {}

    /// The answer to a look-up.
    ///
    /// @param port 0 if the name is not known
    /// @param address the content of the Extra field
    public record Found(int port, String address) {}

    /// A registration, which lasts as long as its socket.
    public record Held(Socket socket, long creation) {}

    /// Sends PORT_PLEASE2_REQ.
    public static Found lookup(String address, String name) throws IOException {
        return lookup(address, name, HANG);
    }

    /// Sends PORT_PLEASE2_REQ with a custom timeout, for a peer that might not answer.
    public static Found lookup(String address, String name, Duration timeout) throws IOException {
        try (Socket socket =
                request(address, 'z', name.getBytes(StandardCharsets.UTF_8), timeout)) {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            expect(in, 119);
            if (in.readUnsignedByte() != 0) {
                return new Found(0, "");
            }
            int port = in.readUnsignedShort();
            in.skipNBytes(6);
            in.skipNBytes(in.readUnsignedShort());
            byte[] extra = in.readNBytes(in.readUnsignedShort());
            return new Found(port, new String(extra, StandardCharsets.UTF_8));
        }
    }

    /// Sends ALIVE2_REQ to the peer of this host.
    public static Held register(String name, int port) throws IOException {
        return register(name, port, HANG);
    }

    /// Sends ALIVE2_REQ with a custom timeout, for a peer that might not answer.
    public static Held register(String name, int port, Duration timeout) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(body);
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        out.writeShort(port);
        out.writeByte(77);
        out.writeByte(0);
        out.writeShort(6);
        out.writeShort(5);
        out.writeShort(bytes.length);
        out.write(bytes);
        out.writeShort(0);
        Socket socket = request("127.0.0.1", 'x', body.toByteArray(), timeout);
        try {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            expect(in, 118);
            if (in.readUnsignedByte() != 0) {
                throw new RefusedException(name);
            }
            long creation = in.readInt() & 0xffff_ffffL;
            socket.setSoTimeout(0);
            return new Held(socket, creation);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /// The peer refused a registration.
    public static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;

        RefusedException(String name) {
            super("refused: " + name);
        }
    }

    private static Socket request(String address, char opcode, byte[] body, Duration timeout)
            throws IOException {
        int millis = Math.toIntExact(timeout.toMillis());
        Namespace.renew();
        Socket socket = new Socket();
        try {
            socket.connect(new InetSocketAddress(InetAddress.ofLiteral(address), PORT), millis);
            socket.setSoTimeout(millis);
            ByteArrayOutputStream frame = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(frame);
            out.writeShort(body.length + 1);
            out.writeByte(opcode);
            out.write(body);
            socket.getOutputStream().write(frame.toByteArray());
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private static void expect(DataInputStream in, int type) throws IOException {
        int found = in.readUnsignedByte();
        if (found != type) {
            throw new ProtocolException("reply: %d (expected: %d)".formatted(found, type));
        }
    }
}
