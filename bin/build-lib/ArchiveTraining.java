import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Runs peers and commands through their usual work, and lists the classes that they load, for the
/// class archives. It plays the nodes itself, because the image is built where there is no Erlang.
/// The bytes are in `RequestCodec`, and in mesh-protocol.md and relay.md of docs/internals.
///
/// The arguments are the directory for `peer.classes` and `commands.classes`, the jar, and the
/// command of the virtual machine.
final class ArchiveTraining {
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

    private static final String COMMANDS =
            "add-node train@127.0.0.1 127.0.0.1:4,names,names --format=json,lookup train@127.0.0.1,"
                    + "mappings,peers,remove-node train@127.0.0.1,cables,status,config show,"
                    + "version,--help,names --help";

    /// Variables that child processes do not inherit, so that the builder's settings do not affect
    /// the training.
    private static final String IGNORED_VARIABLES = "EPMESH_.*|ERL_EPMD_.*|.*JAVA_(TOOL_)?OPTIONS";

    private final Path work = Files.createTempDirectory("epmesh-training");
    private final String jar;
    private final List<String> java;
    private int runs;

    private record Peer(Process process, Path log, int epmd, int http, String id) {}

    private ArchiveTraining(List<String> arguments) throws IOException {
        jar = arguments.get(1);
        java = arguments.subList(2, arguments.size());
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        ArchiveTraining training = new ArchiveTraining(List.of(arguments));
        Runtime.getRuntime().addShutdownHook(new Thread(training::cleanUp));
        training.mesh();
        training.lonePeer();
        training.lonePeer(); // the second start also reads an existing data directory
        for (String kind : List.of("peer", "commands")) {
            Files.write(Path.of(arguments[0], kind + ".classes"), training.classes(kind));
        }
    }

    /// Runs three peers with a mesh key, and kills and restarts one while two nodes are connected
    /// through it. Real peers are busiest during such a restart, so its classes belong in the
    /// archive.
    private void mesh() throws IOException, InterruptedException {
        Path key = work.resolve("key");
        command("unlisted", 0, "keys", "new", key.toString());
        List<String> flags = new ArrayList<>(List.of("--key-file=" + key, "--relay=module"));
        flags.addAll(List.of("--gossip-address=127.0.0.1", "--relay-port=0"));
        Peer a = peer("a", 0, flags);
        String gossip = "\"gossipAddress\":\"(127.0.0.1:[1-9]\\d*)";
        Attempt<String> peers = () -> command("commands", a.epmd(), "peers", "--format=json");
        flags.add("--join=" + retry(() -> find(gossip, 1, peers.run())).group(1));
        Peer b = peer("b", 0, flags);
        Peer c = peer("c", 0, flags);
        Node one = new Node("one@one.invalid", a.epmd());
        Node two = new Node("two@two.invalid", c.epmd());
        try (Socket _ = registerByEpmd(c)) {
            awaitEvent("peer-up", c, 1, a, b);
            one.register();
            two.register();
            connect(one, two, OPEN);
            c.process().destroyForcibly().waitFor();
        }
        two.replaceSocket();
        awaitEvent("peer-orphaned", c, 1, a, b);
        c = peer("c", c.epmd(), flags);
        retry(two::register);
        connect(one, two, RESUME);
        one.session.close();
        two.session.close();
        awaitEvent("peer-up", c, 2, a, b);
        try (Socket _ = registerByEpmd(a)) {
            for (String line : COMMANDS.split(",")) {
                command("commands", a.epmd(), line.split(" "));
            }
            for (String path : List.of("/", "/metrics", "/api/v1/names", "/api/v1/status")) {
                String request = "GET %s HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n";
                exchange(a.http(), request.formatted(path).getBytes(US_ASCII));
            }
            stop(a, b, c);
        }
    }

    private void lonePeer() throws IOException, InterruptedException {
        Peer peer = peer("lone", 0, List.of());
        try (Socket _ = registerByEpmd(peer)) {
            stop(peer);
        }
    }

    /// Starts a peer and waits until it is up. A restarted peer of the mesh overwrites its earlier
    /// class list, because the list of a killed process may end in the middle of a line.
    private Peer peer(String name, int epmdPort, List<String> flags)
            throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of("start", "--data-dir=" + work.resolve(name)));
        words.addAll(List.of("--gossip-port=0", "--http=127.0.0.1:0", "--epmd-port=" + epmdPort));
        words.addAll(flags);
        Path log = work.resolve(name + ".log");
        String list = "peer-" + (flags.isEmpty() ? ++runs : name);
        Process process = epmesh(list, words).redirectOutput(log.toFile()).start();
        String line = " is up: epmd port (\\d+),.* http \\S*:(\\d+),.* peer (\\w+)\n";
        MatchResult up = retry(() -> find(line, 1, Files.readString(log)));
        int epmd = Integer.parseInt(up.group(1));
        return new Peer(process, log, epmd, Integer.parseInt(up.group(2)), up.group(3));
    }

    /// Runs a command and returns its output. Exit code 1 is accepted, because it only means a
    /// negative result.
    private String command(String kind, int epmdPort, String... words)
            throws IOException, InterruptedException {
        ProcessBuilder builder = epmesh(kind + "-" + ++runs, List.of(words));
        builder.environment().put("EPMESH_EPMD_PORT", Integer.toString(epmdPort));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), US_ASCII);
        if (process.waitFor() > 1) {
            throw new IOException("epmesh " + String.join(" ", words) + ": " + output);
        }
        return output;
    }

    private ProcessBuilder epmesh(String list, List<String> words) {
        List<String> line = new ArrayList<>(java);
        line.addAll(List.of("-Xshare:auto", "-XX:DumpLoadedClassList=" + work.resolve(list)));
        line.addAll(List.of("-jar", jar));
        line.addAll(words);
        ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
        builder.environment().keySet().removeIf(it -> it.matches(IGNORED_VARIABLES));
        return builder;
    }

    private static void stop(Peer... peers) throws InterruptedException {
        Stream.of(peers).forEach(it -> it.process().destroy());
        for (Peer peer : peers) {
            peer.process().waitFor();
        }
    }

    private static void awaitEvent(String kind, Peer about, int times, Peer... observers)
            throws IOException, InterruptedException {
        for (Peer each : observers) {
            retry(() -> find(kind + " .* peer=" + about.id(), times, Files.readString(each.log())));
        }
    }

    private static MatchResult find(String pattern, int nth, String text) throws IOException {
        return Pattern.compile(pattern).matcher(text).results().skip(nth - 1).findFirst()
                .orElseThrow(() -> new IOException("no '%s' in: %s".formatted(pattern, text)));
    }

    /// Merges the lists of one kind, without the numbers that differ from run to run. Classes come
    /// first, because the other lines refer to them.
    private List<String> classes(String kind) throws IOException {
        Set<String> lines = new TreeSet<>();
        try (var lists = Files.newDirectoryStream(work, kind + "-*")) {
            for (Path list : lists) {
                Files.readAllLines(list).stream()
                        .filter(it -> !it.contains(" source: "))
                        .forEach(it -> lines.add(it.replaceFirst(" id: .*", "")));
            }
        }
        // A list in another format would give an archive that is valid, but holds nothing of ours.
        if (!lines.contains("io/epmesh/cli/Epmesh")
                || lines.stream().noneMatch(it -> it.startsWith("@lambda-proxy io/epmesh/"))) {
            throw new IOException("the JVM's class list for " + kind + " has an unknown format");
        }
        return Stream.of("[^#@].*", "@lambda.*", "@cp.*")
                .flatMap(part -> lines.stream().filter(Pattern.compile(part).asMatchPredicate()))
                .toList();
    }

    private void cleanUp() {
        for (ProcessHandle child : ProcessHandle.current().children().toList()) {
            child.destroyForcibly();
            child.onExit().join();
        }
        try (Stream<Path> files = Files.walk(work)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            System.err.println("archive: cannot remove " + work + ": " + e);
        }
    }

    /// Registers a node with the plain EPMD protocol, lists it and looks it up. The node stays
    /// registered until the returned socket is closed.
    private static Socket registerByEpmd(Peer peer) throws IOException {
        Socket node = new Socket(LOOPBACK, peer.epmd());
        node.setSoTimeout((int) TIMEOUT.toMillis());
        send(node, sized((byte) 'x', (short) 40_000, BEAM, TCP, VERSION, VERSION, "train", ""));
        node.getInputStream().skipNBytes(2);
        exchange(peer.epmd(), "n");
        exchange(peer.epmd(), "ztrain");
        return node;
    }

    private static void exchange(int port, Object request) throws IOException {
        try (Socket socket = new Socket(LOOPBACK, port)) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            send(socket, request);
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
    }

    private static void connect(Node one, Node two, byte mode)
            throws IOException, InterruptedException {
        retry(() -> one.connect(two, mode));
        retry(() -> two.connect(one, mode));
    }

    /// Simulates a node that runs epmesh's Erlang client.
    private static final class Node {
        private final String name;
        private final int peer;
        private final Server streams = Server.start(0, ArchiveTraining::echoStream);
        private Server distribution = Server.start(0, this::shakeHands);
        private Socket session;

        Node(String name, int peer) throws IOException {
            this.name = name;
            this.peer = peer;
        }

        /// Reopens the distribution port. A restarted peer then cannot recognize the node by its
        /// socket, and must verify it with a handshake, as for a node in a container.
        void replaceSocket() throws IOException, InterruptedException {
            distribution.socket().close();
            distribution.thread().join();
            distribution = Server.start(distribution.socket().getLocalPort(), this::shakeHands);
        }

        byte[] register() throws IOException {
            session = open();
            byte[] node = bytes(name, distribution.port(), BEAM, VERSION, VERSION, TCP);
            ask(session, REGISTER, node, true, CREATION, false, streams.port(), TICKET);
            return ask(session, WATCH, false, false);
        }

        byte[] connect(Node target, byte mode) throws IOException {
            try (Socket lookup = open();
                    Socket question = open();
                    Socket cable = open()) {
                ask(lookup, LOOKUP, target.name);
                ask(question, CONNECT, target.name, ASK);
                if (ask(cable, CONNECT, target.name, mode, TICKET)[0] != STREAM) {
                    throw new IOException("no stream to " + target.name);
                }
                send(cable, name);
                return frame(cable);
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

    private interface Attempt<T> {
        T run() throws IOException, InterruptedException;
    }

    private static <T> T retry(Attempt<T> attempt) throws IOException, InterruptedException {
        Instant end = Instant.now().plus(TIMEOUT);
        while (true) {
            try {
                return attempt.run();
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
