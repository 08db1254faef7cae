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
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/// A fake name server that can fail in ways that dnsmasq cannot. It records each query.
///
/// It resolves `db.corp.test` and the names in `corp.test` that start with `www`. It has a reverse
/// name for every address except those that end in 0.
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

    /// Gives a host one more address, 10.213.77.`last`, and serves there.
    public ScriptedNameServer(Host host, int last, Behaviour behaviour) {
        this.behaviour = behaviour;
        String address = "10.213.77." + last;
        host.run("ip", "address", "add", address + "/24", "dev", "eth0").orFail();
        socket =
                host.call(() ->
                        new DatagramSocket(
                                new InetSocketAddress(InetAddress.ofLiteral(address), 53)));
        Thread.ofPlatform().name("name-server").daemon().start(this::serve);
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
        boolean exists =
                name.matches("(www[^.]*|db)\\.corp\\.test|[1-9].*\\.arpa")
                        || (now == Behaviour.WILDCARD && name.endsWith(".corp.test"));
        int code =
                switch (now) {
                    case SERVFAIL -> 2;
                    case REFUSED -> 5;
                    case EMPTY -> 0;
                    case HEALTHY, SLOW, DEAD, WILDCARD -> exists ? 0 : 3;
                };
        byte[] data = exists && code == 0 ? data(type) : new byte[0];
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

    private static byte[] data(int type) {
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
