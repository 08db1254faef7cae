package io.epmesh.chaos.programs;

import io.epmesh.chaos.hosts.Host;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A fake name server that can fail in ways that dnsmasq cannot. It records each query.
///
/// It resolves `db.corp.test` and the names in `corp.test` that start with `www`. It has a reverse
/// name for every address except those that end in 0. A test can [#publish] more names.
public final class ScriptedNameServer implements AutoCloseable {
    private static final Duration SLOW = Duration.ofSeconds(1);

    private static final int A = 1;
    private static final int PTR = 12;
    private static final int AAAA = 28;
    private static final int HEADER_BYTES = 12;

    public enum Behaviour {
        HEALTHY,
        SLOW,
        DEAD,
        SERVFAIL,
        REFUSED,
        /// Says "no error, no records" for names that it does not have.
        EMPTY,
        /// Has an address for every name in `corp.test`.
        WILDCARD
    }

    private final DatagramSocket socket;
    private final Queue<String> queries = new ConcurrentLinkedQueue<>();
    private volatile Behaviour behaviour;
    private volatile Map<String, String> published = Map.of();

    /// Gives a host one more address, 10.213.77.`last`, and serves there.
    public ScriptedNameServer(Host host, int last, Behaviour behaviour) {
        this(host, addAddress(host, "10.213.77." + last), behaviour);
    }

    private ScriptedNameServer(Host host, String address, Behaviour behaviour) {
        this.behaviour = behaviour;
        socket =
                host.call(() ->
                        new DatagramSocket(
                                new InetSocketAddress(InetAddress.ofLiteral(address), 53)));
        Thread.ofPlatform().name("name-server").daemon().start(this::serve);
    }

    /// Serves at 127.0.0.1 of a host.
    public static ScriptedNameServer onLoopback(Host host, Behaviour behaviour) {
        return new ScriptedNameServer(host, "127.0.0.1", behaviour);
    }

    private static String addAddress(Host host, String address) {
        host.run("ip", "address", "add", address + "/24", "dev", "eth0").orFail();
        return address;
    }

    /// Gives each of these names one IPv4 address, and forgets the names of the previous call.
    public void publish(Map<String, String> addresses) {
        published = Map.copyOf(addresses);
    }

    /// The `resolv.conf` line that selects this server.
    public String line() {
        return "nameserver " + socket.getLocalAddress().getHostAddress() + "\n";
    }

    public void behave(Behaviour next) {
        behaviour = next;
        queries.clear();
    }

    /// The queries received since the last call of [#behave], as `name/type`.
    public List<String> queries() {
        return List.copyOf(queries);
    }

    private void serve() {
        try {
            while (true) {
                DatagramPacket packet = new DatagramPacket(new byte[1_500], 1_500);
                socket.receive(packet);
                Behaviour now = behaviour;
                packet.setData(response(ByteBuffer.wrap(packet.getData()), now));
                if (now != Behaviour.DEAD) {
                    long millis = now == Behaviour.SLOW ? SLOW.toMillis() : 0;
                    CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run)
                            .execute(() -> send(packet));
                }
            }
        } catch (IOException closed) {
            // the test has ended
        }
    }

    private void send(DatagramPacket packet) {
        try {
            socket.send(packet);
        } catch (IOException lost) {
            // To the client this looks like ordinary UDP packet loss.
        }
    }

    private byte[] response(ByteBuffer query, Behaviour now) {
        List<String> labels = new ArrayList<>();
        query.position(HEADER_BYTES);
        for (int length = query.get() & 0xff; length > 0; length = query.get() & 0xff) {
            byte[] label = new byte[length];
            query.get(label);
            labels.add(new String(label, StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT));
        }
        String name = String.join(".", labels);
        int type = query.getShort();
        queries.add(name + "/" + type);
        String address = published.get(name);
        boolean exists =
                address != null
                        || name.matches("(www[^.]*|db)\\.corp\\.test|[1-9].*\\.arpa")
                        || (now == Behaviour.WILDCARD && name.endsWith(".corp.test"));
        int code =
                switch (now) {
                    case SERVFAIL -> 2;
                    case REFUSED -> 5;
                    case EMPTY -> 0;
                    case HEALTHY, SLOW, DEAD, WILDCARD -> exists ? 0 : 3;
                };
        byte[] data = exists && code == 0 ? data(type, address) : new byte[0];
        int end = query.position() + Short.BYTES;
        ByteBuffer out = ByteBuffer.allocate(end + (data.length > 0 ? 12 + data.length : 0));
        out.putShort(query.getShort(0)).putShort((short) (0x8180 | code)).putShort((short) 1);
        out.putShort((short) (data.length > 0 ? 1 : 0)).putInt(0);
        out.put(query.slice(HEADER_BYTES, end - HEADER_BYTES));
        if (data.length > 0) {
            out.putShort((short) (0xc000 | HEADER_BYTES)).putShort((short) type);
            out.putShort((short) 1).putInt(0).putShort((short) data.length).put(data);
        }
        return out.array();
    }

    /// @param address the name's published address, if it has one
    private static byte[] data(int type, @Nullable String address) {
        if (address != null) {
            return type == A ? InetAddress.ofLiteral(address).getAddress() : new byte[0];
        }
        return switch (type) {
            case A -> InetAddress.ofLiteral("10.9.9.9").getAddress();
            case AAAA -> InetAddress.ofLiteral("fd00::9").getAddress();
            case PTR -> "\2ip\5cloud\4test\0".getBytes(StandardCharsets.ISO_8859_1);
            default -> new byte[0];
        };
    }

    @Override
    public void close() {
        socket.close();
    }
}
