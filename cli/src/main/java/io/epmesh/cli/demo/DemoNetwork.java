package io.epmesh.cli.demo;

import io.epmesh.base.system.HostName;
import io.epmesh.node.hosts.Inetrc;
import io.epmesh.node.local.HostAliases;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/// Makes one machine look like the hosts h1 to h4, at 127.0.0.11 to 127.0.0.14. Not thread-safe.
///
/// Real hosts share one EPMD port number. These need one each, because Erlang always registers at
/// 127.0.0.1. But a node queries other hosts at its own EPMD port number, so every host with a peer
/// forwards the others' port numbers to its own.
///
/// Neither peers nor nodes use the system's resolver, which may know a real h1.
final class DemoNetwork implements Closeable {
    /// The hosts up to this number have a peer. The next one has only a node.
    static final int PEERS = 3;

    /// The operator token of all peers, in the demo's directory.
    static final String TOKEN_FILE = "token";

    /// The variables that load the Erlang client. The hosts with a peer read it before each
    /// command.
    static final String CLIENT_FILE = "client";

    private static final int SECRET_BYTES = 16;
    private static final byte PORT_PLEASE2_REQ = 122;
    private static final byte NAMES_REQ = 110;
    private static final int FIRST_PORT = 26_000;
    private static final int PORT_COUNT = 4_000;

    private final List<Host> hosts = new ArrayList<>();
    private final List<Listener> forwards = new ArrayList<>();
    private int dashboardPort;

    /// Chooses the ports, writes the hosts' files, and starts to forward.
    void open(Path home, Launcher launcher, Optional<Path> erl) throws IOException, DemoException {
        List<Integer> ports = freePorts(PEERS + 4);
        // Nodes resolve the machine's own name to 127.0.0.1, whatever the mesh knows of it.
        String prefix = HostName.read().matches("(?i)h[1-4](\\..*)?") ? "g" : "h";
        for (int number = 1; number <= PEERS + 1; number++) {
            InetAddress address = InetAddress.ofLiteral("127.0.0.1" + number);
            hosts.add(new Host(prefix + number, address, ports.removeLast(), home));
        }
        Loopback.require(
                Stream.concat(hosts.stream().map(Host::address), Stream.of(alias())).toList());
        int gossipPort = ports.removeLast();
        int dnsPort = ports.removeLast();
        dashboardPort = ports.removeLast();
        Files.createFile(home.resolve(CLIENT_FILE));
        writeSecret(home.resolve(TOKEN_FILE));
        writeSecret(home.resolve(".erlang.cookie")); // Erlang's own would be easy to guess
        for (Host host : hosts) {
            Files.writeString(host.file("inetrc"), inetrc(host, dnsPort));
            Files.writeString(
                    host.script(), variables(host, gossipPort, dnsPort) + commands(launcher, erl));
        }
        for (Host target : withPeers()) {
            for (Host source : withPeers()) {
                if (!source.equals(target)) {
                    Listener forward = new Listener(target.address(), source.port());
                    forwards.add(forward);
                    forward.serve(client -> forward(client, target));
                }
            }
        }
    }

    /// Other users of the machine reach the demo's ports too.
    private static void writeSecret(Path file) throws IOException {
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        Files.writeString(file, HexFormat.of().formatHex(secret));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--------"));
    }

    /// Forwards one lookup and its response. The peer would take any other request for one of the
    /// demo's user.
    private static void forward(Socket client, Host target) throws IOException {
        byte[] request = Frames.read(client);
        if (request.length == 0 || (request[0] != PORT_PLEASE2_REQ && request[0] != NAMES_REQ)) {
            return;
        }
        try (Socket peer = new Socket(target.address(), target.port())) {
            Frames.write(peer, request);
            peer.getInputStream().transferTo(client.getOutputStream());
        }
    }

    /// @param number 1 for h1
    Host host(int number) {
        return hosts.get(number - 1);
    }

    List<Host> withPeers() {
        return hosts.subList(0, PEERS);
    }

    String dashboard(Host host) {
        return "http://%s:%d/".formatted(host.address().getHostAddress(), dashboardPort);
    }

    private String variables(Host host, int gossipPort, int dnsPort) {
        String nodeVariables =
                """
                # Runs a command on the host %s of the demo.
                unset $(env | sed -nE 's/^((EPMESH|ERL)_[A-Za-z0-9_]*)=.*/\\1/p') XDG_CONFIG_HOME
                export HOME=%s XDG_CACHE_HOME=
                export ERL_EPMD_PORT=%d ERL_INETRC=%s ERL_CRASH_DUMP_SECONDS=0
                export ERL_FLAGS='-start_epmd false \
                -kernel inet_dist_use_interface %s'
                """
                        .formatted(
                                host.name(),
                                Host.quoted(host.home()),
                                host.port(),
                                Host.quoted(host.file("inetrc")),
                                tuple(host.address()));
        String peerVariables =
                """
                export EPMESH_HOST_NAME=%1$s EPMESH_DATA_DIR=%2$s
                export EPMESH_EPMD_ADDRESS=%3$s,%4$s
                export EPMESH_GOSSIP_ADDRESS=%3$s EPMESH_GOSSIP_PORT=%5$d
                export EPMESH_DNS=%3$s:%6$d EPMESH_HTTP=%3$s:%7$d EPMESH_RELAY_PORT=0
                export EPMESH_OPERATOR_FILE="$HOME/%8$s" EPMESH_REMOTE_ACCESS=false
                export EPMESH_STOP_ON_KILL=false
                export EPMESH_JAVA_OPTIONS=-Djdk.net.hosts.file=/dev/null
                . "$HOME/%9$s"
                """
                        .formatted(
                                host.name(),
                                Host.quoted(host.file("data")),
                                host.address().getHostAddress(),
                                alias().getHostAddress(),
                                gossipPort,
                                dnsPort,
                                dashboardPort,
                                TOKEN_FILE,
                                CLIENT_FILE);
        return withPeers().contains(host) ? nodeVariables + peerVariables : nodeVariables;
    }

    /// A real peer listens on all addresses, and so at the alias of a host without epmd.
    private InetAddress alias() {
        return new HostAliases().of(hosts.getLast().name());
    }

    private static String commands(Launcher launcher, Optional<Path> erl) {
        return "case ${1:-} in\n"
                + "epmesh) shift; %s ;;\n".formatted(launcher.commands())
                + erl.map(it -> "erl) shift; exec %s \"$@\" ;;\n".formatted(Host.quoted(it)))
                        .orElse("")
                + "*) exec \"$@\" ;;\nesac\n";
    }

    /// The inetrc that `epmesh env --extend` would make from one that lists only this host.
    private String inetrc(Host host, int dnsPort) {
        String own =
                """
                {host, {127,0,0,1}, ["localhost"]}.
                {host, %s, ["%s"]}.
                {hosts_file, ""}.
                {lookup, [file]}.
                """
                        .formatted(tuple(host.address()), host.name());
        InetSocketAddress dns = new InetSocketAddress(host.address(), dnsPort);
        return withPeers().contains(host) ? new Inetrc(dns, host.file("data")).after(own) : own;
    }

    private static String tuple(InetAddress address) {
        return "{" + address.getHostAddress().replace('.', ',') + "}";
    }

    /// Distinct ports that are free on all addresses. They are below the range from which the
    /// system assigns ports, or a socket of one peer could get a port before the next peer binds
    /// it.
    private static List<Integer> freePorts(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        int first = ThreadLocalRandom.current().nextInt(PORT_COUNT);
        for (int i = 0; i < PORT_COUNT && ports.size() < count; i++) {
            int port = FIRST_PORT + (first + i) % PORT_COUNT;
            if (isFree(port)) {
                ports.add(port);
            }
        }
        if (ports.size() < count) {
            throw new IOException(
                    "fewer than %d ports are free from %d to %d"
                            .formatted(count, FIRST_PORT, FIRST_PORT + PORT_COUNT - 1));
        }
        return ports;
    }

    /// The sockets are only bound, and never listen.
    private static boolean isFree(int port) throws IOException {
        try (Socket tcp = new Socket();
                DatagramSocket _ = new DatagramSocket(port)) {
            tcp.bind(new InetSocketAddress(port));
            return true;
        } catch (BindException taken) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        for (Listener forward : forwards) {
            forward.close();
        }
    }
}
