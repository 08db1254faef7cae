import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/// Plays two nodes with the Erlang client, so that the class archive has all that a restarted peer
/// needs before their connection goes on. The image is built where there is no Erlang. The bytes
/// are in docs/internals/mesh-protocol.md and relay.md.
///
/// The arguments are the EPMD ports of two peers. It prints a line when the nodes are connected,
/// and exits when they have resumed after a restart of the second peer.
final class TrainingNodes {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long POLL_MILLIS = 100;

    private static final byte HELLO = 77;
    private static final byte LOOKUP = 2;
    private static final byte WATCH = 32;
    private static final byte REGISTER = 40;
    private static final byte CONNECT = 53;
    private static final byte ERROR = (byte) 255;

    private static final byte OPEN = 1;
    private static final byte RESUME = 2;
    private static final byte ASK = 3;
    private static final byte STREAM = 1;

    private static final byte BEAM = 77;
    private static final byte TCP = 0;
    private static final short VERSION = 6;
    private static final int CREATION = 4;
    private static final String TICKET = "0".repeat(32);

    private TrainingNodes() {}

    public static void main(String[] ports) throws IOException, InterruptedException {
        Node one = new Node("one@one.invalid", Integer.parseInt(ports[0]));
        Node two = new Node("two@two.invalid", Integer.parseInt(ports[1]));
        one.register();
        two.register();
        retry(() -> one.connect(two, OPEN));
        retry(() -> two.connect(one, OPEN));
        System.out.println("connected");
        two.session.getInputStream().transferTo(OutputStream.nullOutputStream());
        two.replaceSocket();
        retry(two::register);
        retry(() -> one.connect(two, RESUME));
        retry(() -> two.connect(one, RESUME));
    }

    private static final class Node {
        private final String name;
        private final int peer;
        private final Server streams = Server.start(0, TrainingNodes::echoStream);
        private Server distribution = Server.start(0, this::shakeHands);
        private Socket session;

        Node(String name, int peer) throws IOException {
            this.name = name;
            this.peer = peer;
        }

        /// Then only a handshake proves the node, as in a container.
        void replaceSocket() throws IOException, InterruptedException {
            distribution.socket().close();
            distribution.thread().join();
            distribution = Server.start(distribution.socket().getLocalPort(), this::shakeHands);
        }

        void register() throws IOException {
            session = open();
            byte[] node = bytes(name, distribution.port(), BEAM, VERSION, VERSION, TCP);
            ask(session, REGISTER, node, true, CREATION, false, streams.port(), TICKET);
            ask(session, WATCH, false, false);
        }

        void connect(Node target, byte mode) throws IOException {
            try (Socket lookup = open();
                    Socket question = open();
                    Socket cable = open()) {
                ask(lookup, LOOKUP, target.name);
                ask(question, CONNECT, target.name, ASK);
                if (ask(cable, CONNECT, target.name, mode, TICKET)[0] != STREAM) {
                    throw new IOException("no stream to " + target.name);
                }
                send(cable, name);
                frame(cable);
            }
        }

        private Socket open() throws IOException {
            Socket socket = new Socket(LOOPBACK, peer);
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            send(socket, sized(HELLO, (short) 1, (short) 1, name, "", 0));
            frame(socket);
            return socket;
        }

        private void shakeHands(Socket socket) throws IOException {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            in.skipNBytes(in.readUnsignedShort());
            byte[] flagsAndChallenge = new byte[12];
            send(socket, "sok", sized((byte) 'N', flagsAndChallenge, CREATION, name));
        }
    }

    private static void echoStream(Socket socket) throws IOException {
        socket.getInputStream().skipNBytes("epmesh-stream?".length() + 1 + TICKET.length());
        send(socket, "epmesh-stream!".getBytes(US_ASCII), true);
        send(socket, frame(socket));
    }

    private interface Service {
        void serve(Socket socket) throws IOException;
    }

    private record Server(ServerSocket socket, Thread thread) {
        static Server start(int port, Service service) throws IOException {
            ServerSocket socket = new ServerSocket(port, 0, LOOPBACK);
            return new Server(socket, Thread.startVirtualThread(() -> accept(socket, service)));
        }

        private static void accept(ServerSocket listener, Service service) {
            while (!listener.isClosed()) {
                try (Socket socket = listener.accept()) {
                    service.serve(socket);
                } catch (IOException _) {
                    // A peer hangs up once it knows that the port answers.
                }
            }
        }

        short port() {
            return (short) socket.getLocalPort();
        }
    }

    private interface Attempt {
        void run() throws IOException;
    }

    private static void retry(Attempt attempt) throws IOException, InterruptedException {
        Instant end = Instant.now().plus(TIMEOUT);
        while (true) {
            try {
                attempt.run();
                return;
            } catch (IOException e) {
                if (Instant.now().isAfter(end)) {
                    throw e;
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }
    }

    /// Returns the body of the answer. The type serves as the request's number too.
    private static byte[] ask(Socket session, byte type, Object... body) throws IOException {
        byte[] request = bytes(type, (int) type, bytes(body));
        send(session, request.length, request);
        byte[] answer = frame(session);
        if (answer[0] == ERROR) {
            throw new IOException("request " + type + ": " + new String(answer, US_ASCII));
        }
        return Arrays.copyOfRange(answer, 1 + Integer.BYTES, answer.length);
    }

    private static byte[] frame(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        int length = in.readInt();
        if (length <= 0) {
            throw new IOException("the cable has ended with notice " + length);
        }
        return in.readNBytes(length);
    }

    private static void send(Socket socket, Object... fields) throws IOException {
        socket.getOutputStream().write(bytes(fields));
    }

    private static byte[] sized(Object... fields) {
        byte[] bytes = bytes(fields);
        return bytes((short) bytes.length, bytes);
    }

    private static byte[] bytes(Object... fields) {
        ByteBuffer out = ByteBuffer.allocate(1024);
        for (Object field : fields) {
            switch (field) {
                case Boolean it -> out.put((byte) (it ? 1 : 0));
                case Byte it -> out.put(it);
                case Short it -> out.putShort(it);
                case Integer it -> out.putInt(it);
                case String it -> out.put(sized(it.getBytes(US_ASCII)));
                case byte[] it -> out.put(it);
                default -> throw new IllegalArgumentException("not a field: " + field);
            }
        }
        return Arrays.copyOf(out.array(), out.position());
    }
}
