package io.epmesh.chaos.hosts;

import static io.epmesh.chaos.hosts.Polling.HANG;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// A minimal client for the mesh protocol, which connects from the calling thread's host. It can
/// write mappings, create cuts, watch names and connect to nodes. It encodes the bytes itself, as
/// specified in `docs/internals/mesh-protocol.md`.
public final class MeshSession implements AutoCloseable {
    private static final int PORT = 4369;
    private static final int ADD_MAPPING = 5;
    private static final int REMOVE_MAPPING = 6;
    private static final int CHALLENGE = 24;
    private static final int PROVE = 25;
    private static final int WATCH = 32;
    private static final int REGISTER = 40;
    private static final int CUT = 48;
    private static final int FIX = 49;
    private static final int SLOW = 50;
    private static final int LIMIT = 56;
    private static final int CONNECT = 53;

    private static final int WELCOME = 128;
    private static final int DELAY = 250;
    private static final int WARNING = 254;
    private static final int ERROR = 255;

    private final Socket socket;
    private final DataInputStream in;
    private final int timeoutMillis;
    private int requests;
    private String warning = "";

    private MeshSession(Socket socket) throws IOException {
        this.socket = socket;
        this.timeoutMillis = socket.getSoTimeout();
        this.in = new DataInputStream(socket.getInputStream());
    }

    /// The peer says that the write had no effect.
    public static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;

        RefusedException(String text) {
            super(text);
        }
    }

    /// Opens a session with the host's own peer.
    public static MeshSession open() throws IOException {
        return open(HANG);
    }

    /// Opens a session with a custom timeout, for a local peer that might not answer.
    public static MeshSession open(Duration timeout) throws IOException {
        return open("127.0.0.1", "", "", timeout);
    }

    /// Opens a session with the peer at an address.
    ///
    /// @param node the client's name, in ASCII or other characters of at most three bytes
    public static MeshSession open(String address, String node, String token) throws IOException {
        return open(address, node, token, HANG);
    }

    private static MeshSession open(String address, String node, String token, Duration timeout)
            throws IOException {
        int millis = Math.toIntExact(timeout.toMillis());
        Namespace.renew();
        Socket socket = new Socket();
        try {
            socket.connect(new InetSocketAddress(InetAddress.ofLiteral(address), PORT), millis);
            socket.setSoTimeout(millis);
            ByteArrayOutputStream hello = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(hello);
            out.writeShort(1 + 2 + 2 + 2 + 2 + 4 + (node + token).getBytes(UTF_8).length);
            out.writeByte(77);
            out.writeShort(1);
            out.writeShort(1);
            out.writeUTF(node);
            out.writeUTF(token);
            out.writeInt(0); // no features
            socket.getOutputStream().write(hello.toByteArray());
            MeshSession session = new MeshSession(socket);
            var _ = session.read(WELCOME);
            return session;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /// Proves that this client has the token in the file that the peer names. Closes the session if
    /// that fails.
    public MeshSession authorized() throws IOException {
        try {
            send(CHALLENGE, new byte[0]);
            DataInputStream challenge = read(CHALLENGE + 128);
            String token = Files.readString(Path.of(challenge.readUTF())).strip();
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            new DataOutputStream(body).writeUTF(proof(token, challenge.readUTF()));
            exchange(PROVE, body.toByteArray());
            return this;
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private String proof(String token, String nonce) throws IOException {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(message);
        out.writeByte('C');
        out.writeUTF(nonce);
        for (var end : List.of(socket.getLocalSocketAddress(), socket.getRemoteSocketAddress())) {
            byte[] address = ((InetSocketAddress) end).getAddress().getAddress();
            out.writeShort(address.length);
            out.write(address);
            out.writeShort(((InetSocketAddress) end).getPort());
        }
        try {
            Mac mac = Mac.getInstance("HmacMD5");
            mac.init(
                    new SecretKeySpec(
                            MessageDigest.getInstance("MD5").digest(token.getBytes(UTF_8)),
                            "HmacMD5"));
            return HexFormat.of().formatHex(mac.doFinal(message.toByteArray()));
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    /// Adds a mapping.
    ///
    /// @throws RefusedException if it surely had no effect; after any other exception it may have
    public void add(String node, String host, int port) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(body);
        out.writeUTF(node);
        out.writeByte(1);
        out.writeUTF(host);
        out.writeShort(port);
        exchange(ADD_MAPPING, body.toByteArray());
    }

    /// Removes a mapping.
    ///
    /// @throws RefusedException as [#add]
    public void remove(String node) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        new DataOutputStream(body).writeUTF(node);
        exchange(REMOVE_MAPPING, body.toByteArray());
    }

    /// The warning that came with the last answer; empty if there was none.
    public String warning() {
        return warning;
    }

    /// Turns the session into a cable to a node.
    ///
    /// @throws RefusedException as [#add]
    public Socket connect(String node) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        new DataOutputStream(body).writeUTF(node);
        exchange(CONNECT, body.toByteArray());
        return socket;
    }

    /// Registers a node with one port for both distribution and streams.
    public void registerWithStreams(String node, int port, String ticket) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(body);
        out.writeUTF(node);
        out.writeShort(port);
        out.write(new byte[] {'M', 0, 6, 0, 5, 0, 0, 0});
        out.writeShort(port);
        out.writeUTF(ticket);
        exchange(REGISTER, body.toByteArray());
    }

    /// Like [#connect], but asks for a new stream.
    public Socket connectStream(String node, String ticket) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(body);
        out.writeUTF(node);
        out.writeByte(1);
        out.writeUTF(ticket);
        exchange(CONNECT, body.toByteArray());
        return socket;
    }

    /// Cuts the cables between two nodes.
    ///
    /// @param how `stall`, `reset`, or `one-way`, which stalls what `left` sends
    /// @param millis how long
    /// @throws RefusedException as [#add]
    public void cut(String left, String right, String how, long millis) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(body);
        sides(out, left, right);
        out.writeBoolean(how.equals("one-way"));
        out.writeBoolean(how.equals("reset"));
        out.writeBoolean(true);
        out.writeLong(millis);
        order(CUT, body.toByteArray());
    }

    /// Slows the traffic between two nodes, by this latency each way.
    ///
    /// @param bytesPerSecond the bandwidth limit, or 0 for none
    /// @throws RefusedException as [#add]
    public void slow(String left, String right, int latencyMillis, int bytesPerSecond, long millis)
            throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(body);
        sides(out, left, right);
        out.writeBoolean(false);
        out.writeInt(latencyMillis);
        out.writeInt(0);
        out.writeBoolean(true);
        out.writeLong(millis);
        if (bytesPerSecond > 0) {
            out.writeInt(bytesPerSecond);
        }
        order(bytesPerSecond > 0 ? LIMIT : SLOW, body.toByteArray());
    }

    /// Opens the cables between two nodes.
    ///
    /// @throws RefusedException as [#add]
    public void fix(String left, String right) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(body);
        out.writeBoolean(true);
        sides(out, left, right);
        order(FIX, body.toByteArray());
    }

    private static void sides(DataOutputStream out, String left, String right) throws IOException {
        for (String side : List.of(left, right)) {
            out.writeInt(1);
            out.writeUTF(side);
        }
    }

    /// Sends a rule change (cut, slow or fix), and reads all frames of the response.
    private void order(int type, byte[] body) throws IOException {
        send(type, body);
        socket.setSoTimeout(2 * timeoutMillis); // the peer first queries all other peers
        boolean hasMore = true;
        while (hasMore) {
            hasMore = read(type + 128).readBoolean();
        }
    }

    /// A position from which a watch can resume. It is valid only at the peer that issued it.
    public record Version(long incarnation, long number) {}

    /// One message of a watch.
    ///
    /// @param isSnapshot whether names that the batch does not have are gone
    /// @param isLast whether it ends a batch
    /// @param version from which to resume after the last message of a batch
    /// @param nodes names with `address:port` of each
    /// @param gone names that are gone
    public record Watched(
            boolean isSnapshot,
            boolean isLast,
            Version version,
            Map<String, String> nodes,
            List<String> gone) {}

    /// Watches all names; [#watched] returns what the peer sends, and waits as long as it takes.
    ///
    /// @param since the version of the last batch that is known; null for none
    public void watch(@Nullable Version since) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(body);
        out.writeByte(0);
        out.writeBoolean(since != null);
        if (since != null) {
            out.writeLong(since.incarnation());
            out.writeLong(since.number());
        }
        send(WATCH, body.toByteArray());
        socket.setSoTimeout(0);
    }

    /// The next message of a watch.
    public Watched watched() throws IOException {
        DataInputStream body = read(WATCH + 128);
        boolean isSnapshot = body.readByte() == 1;
        boolean isLast = body.readByte() == 0;
        Version version = new Version(body.readLong(), body.readLong());
        Map<String, String> nodes = new LinkedHashMap<>();
        for (int left = body.readInt(); left > 0; left--) {
            DataInputStream node = stream(body.readNBytes(body.readInt()));
            String name = node.readUTF();
            node.skipNBytes(1);
            nodes.put(name, node.readUTF() + ":" + node.readUnsignedShort());
        }
        List<String> gone = new ArrayList<>();
        for (int left = body.readInt(); left > 0; left--) {
            gone.add(body.readUTF());
        }
        return new Watched(isSnapshot, isLast, version, nodes, gone);
    }

    /// Skips what the peer sends until it closes the session.
    public void awaitEnd() throws IOException {
        socket.setSoTimeout(timeoutMillis);
        var _ = in.readAllBytes();
    }

    private void exchange(int type, byte[] body) throws IOException {
        send(type, body);
        var _ = read(type + 128);
    }

    private void send(int type, byte[] body) throws IOException {
        warning = "";
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(frame);
        out.writeInt(5 + body.length);
        out.writeByte(type);
        out.writeInt(++requests);
        out.write(body);
        socket.getOutputStream().write(frame.toByteArray());
    }

    /// The body of the next frame, which must be of the expected type.
    private DataInputStream read(int expected) throws IOException {
        int length = in.readInt();
        int type = in.readUnsignedByte();
        in.skipNBytes(4);
        DataInputStream body = stream(in.readNBytes(length - 5));
        if (type == DELAY) {
            return read(expected);
        }
        if (type == WARNING) {
            body.skipNBytes(1);
            for (int hosts = body.readInt(); hosts > 0; hosts--) {
                var _ = body.readUTF();
            }
            warning = body.readUTF();
            return read(expected);
        }
        if (type == ERROR) {
            int code = body.readUnsignedShort();
            boolean definite = body.readByte() == 1;
            String text = "error %d: %s".formatted(code, body.readUTF());
            throw definite ? new RefusedException(text) : new IOException(text);
        }
        if (type != expected) {
            throw new ProtocolException("frame: %d (expected: %d)".formatted(type, expected));
        }
        return body;
    }

    private static DataInputStream stream(byte[] bytes) {
        return new DataInputStream(new ByteArrayInputStream(bytes));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
