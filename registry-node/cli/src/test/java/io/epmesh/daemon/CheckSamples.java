package io.epmesh.daemon;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.base.TestPorts;
import io.epmesh.gossip.transport.MeshKey;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jgroups.stack.GossipRouter;

/// Good and bad settings for [CheckMatchesStartTest], with the files, the ports and the router that
/// they name. Nothing here says which are good: the start of a peer decides that.
final class CheckSamples implements AutoCloseable {
    /// Each line has alternatives, separated by `|`. Settings that belong together are joined by
    /// `;`. `@` stands for the directory with the files.
    private static final String VALUES =
            """
            data-dir = @/new/deep | data-dir = @/text/below | data-dir = @/text | data-dir = @/dangling
            data-dir = @/newer | data-dir = @/damaged | data-dir = @/no-journal
            key-file = @/key | key-file = @/missing | key-file = @/text | key-file = @/open-key | key-file = @
            key-file = @/key; node-tls = true | node-tls = true
            operator-file = @/token | operator-file = @/missing | operator-file = @/text
            log-file = @/log | log-file = @/missing/log | log-file = @ | log-file = @/key
            log-file = @/dangling | log-file = @/text/log
            join-password-file = @/token | join-password-file = @/missing
            join = jdbc:postgresql://127.0.0.1:CLOSED/db; join-password-file = @/text; KEY
            join = file:@/share; KEY | join = file:@/missing; KEY | join = file:@/blocked; KEY
            join = 127.0.0.1:CLOSED | join = 127.0.0.1:99999
            gossip-plugins = @/missing | gossip-plugins = @/share; gossip-stack = tcp; KEY
            gossip-plugins = @/missing; gossip-stack = tcp; KEY
            gossip-plugins = @/plugins; gossip-stack = tcp; KEY
            gossip-stack = tcp; KEY | gossip-stack = tcp | gossip-stack = udp; KEY
            gossip-stack = tcp; KEY; gossip-port = TAKEN | gossip-stack = tunnel; join = none; KEY
            gossip-stack = tunnel; insecure-gossip = true; key-file = none; join = 127.0.0.1:ROUTER
            gossip-stack = @/tcp.xml; KEY | gossip-stack = @/missing; KEY | gossip-stack = @/cut.xml; KEY
            gossip-stack = @/attribute.xml; KEY | gossip-stack = @/unknown.xml; KEY
            gossip-stack = @/tcpgossip.xml; KEY | gossip-stack = @/taken.xml; KEY
            gossip-stack = @/foreign.xml; KEY | gossip-stack = @/no-share.xml; KEY
            gossip-address = FOREIGN; KEY | gossip-address = nosuch0; KEY | gossip-address = 0.0.0.0; KEY
            gossip-advertise = 127.0.0.1 | gossip-advertise = 0.0.0.0
            advertise = 127.0.0.1 | advertise = nosuch0
            epmd-address = all | epmd-address = FOREIGN | epmd-port = TAKEN
            epmd-port = 0; takeover = true | gossip-port = TAKEN
            epmd-allow = 127.0.0.0/8 | epmd-allow = 127.0.0.0/99 | mesh-read-allow = peers
            mesh-read-allow = nobody | register-allow = 127.0.0.2 | register-allow = 127.0.0.0/99
            http = 127.0.0.1:FREE | http = 127.0.0.1:TAKEN | http = FOREIGN:FREE | http = 127.0.0.1:OWN
            metrics = 127.0.0.1:FREE | metrics = 127.0.0.1:TAKEN | metrics = 127.0.0.1:OWN
            dns = 127.0.0.1:FREE | dns = 127.0.0.1:TAKEN | dns = 127.0.0.1:UDP
            relay = module | relay = all; relay-port = TAKEN | relay-port = TAKEN
            relay = all; relay-port = OWN | mesh-host = nosuchhost
            """;

    /// An address for documentation. It is only bound, and never dialled.
    private static final String FOREIGN = "203.0.113.77";

    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    final int epmdPort = TestPorts.reserve();
    final int gossipPort = TestPorts.reserve();

    /// The HTTP port of the peer that runs during some checks.
    final int ownPort = TestPorts.reserve();

    private final Path directory;
    private final ServerSocket taken = new ServerSocket(TestPorts.reserve(), 1, LOOPBACK);
    private final DatagramSocket udp = new DatagramSocket(TestPorts.reserve(), LOOPBACK);
    private final int routerPort = TestPorts.reserve();
    private final GossipRouter router = new GossipRouter(LOOPBACK, routerPort);
    private final List<String> values;

    CheckSamples(Path directory) throws Exception {
        this.directory = directory;
        String text =
                VALUES.replace("KEY", "key-file = @/key")
                        .replace("FOREIGN", FOREIGN)
                        .replace("FREE", "" + TestPorts.reserve())
                        .replace("CLOSED", "" + TestPorts.reserve())
                        .replace("OWN", "" + ownPort)
                        .replace("TAKEN", "" + taken.getLocalPort())
                        .replace("UDP", "" + udp.getLocalPort())
                        .replace("ROUTER", "" + routerPort)
                        .replace("@", directory.toString());
        values = List.of(text.strip().split(" \\| |\n", -1));
        createFiles();
        createStacks();
        router.diagHandler().setEnabled(false); // it would listen for multicast
        router.start();
        Thread.ofPlatform().daemon().start(this::disconnectClients);
    }

    /// A check asks the program at the EPMD port whether it is a peer, and would wait for an
    /// answer.
    private void disconnectClients() {
        try {
            while (true) {
                taken.accept().close();
            }
        } catch (IOException e) {
            if (!taken.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    List<Map<String, String>> all() {
        return values.stream().map(CheckSamples::settings).toList();
    }

    private static Map<String, String> settings(String value) {
        Map<String, String> settings = new LinkedHashMap<>();
        for (String setting : value.split("; ", -1)) {
            String[] parts = setting.split(" = ", 2);
            settings.put(parts[0], parts[1]);
        }
        return settings;
    }

    private void createFiles() throws IOException {
        MeshKey.create(directory.resolve("key"));
        write("open-key", Files.readString(directory.resolve("key")), "rw-rw-rw-");
        write("token", "0123456789abcdefghij\n", "rw-------");
        write("text", "some text\n", "rw-r--r--");
        write("newer/mappings.journal", "EPMJ\0\177\0\0", "rw-------");
        write("damaged/mappings.journal", "not a journal", "rw-------");
        write("damaged/identity", "not an identity", "rw-------");
        write("blocked/epmesh", "a file in place of the mesh's directory", "rw-------");
        write("plugins/bad.jar", "not a jar", "rw-r--r--");
        Files.createDirectories(directory.resolve("no-journal/mappings.journal"));
        Files.createDirectory(directory.resolve("share"));
        Files.createSymbolicLink(
                directory.resolve("dangling"), directory.resolve("missing/target"));
    }

    private void createStacks() throws IOException {
        String tcp;
        try (InputStream in =
                MeshKey.class.getResourceAsStream("/io/epmesh/gossip/stack/tcp.xml")) {
            tcp = new String(Objects.requireNonNull(in).readAllBytes(), UTF_8);
        }
        String discovery = "<TCPPING[^>]*>";
        Map<String, String> stacks =
                Map.of(
                        "tcp", tcp,
                        "cut", tcp.substring(0, tcp.length() / 2),
                        "attribute", tcp.replace("<MERGE3 ", "<MERGE3 colour=\"red\" "),
                        "unknown", tcp.replace("<MERGE3 ", "<MERGE99 "),
                        "tcpgossip",
                                tcp.replaceFirst(
                                        discovery,
                                        "<TCPGOSSIP initial_hosts=\"127.0.0.1[%d]\"/>"
                                                .formatted(routerPort)),
                        "taken",
                                tcp.replace(
                                        "<TCP ",
                                        "<TCP bind_port=\"%d\" ".formatted(taken.getLocalPort())),
                        "foreign",
                                tcp.replace("<TCP ", "<TCP bind_addr=\"%s\" ".formatted(FOREIGN)),
                        "no-share",
                                tcp.replaceFirst(
                                        discovery,
                                        "<FILE_PING location=\"%s/text\"/>".formatted(directory)));
        for (Map.Entry<String, String> stack : stacks.entrySet()) {
            write(stack.getKey() + ".xml", stack.getValue(), "rw-r--r--");
        }
    }

    private void write(String name, String text, String mode) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    }

    @Override
    public void close() throws IOException {
        router.stop();
        udp.close();
        taken.close();
    }
}
