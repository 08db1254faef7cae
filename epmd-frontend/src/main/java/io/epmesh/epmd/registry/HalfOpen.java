package io.epmesh.epmd.registry;

import io.epmesh.epmd.nodes.RegistrationHolder.Connection;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/// Finds half-open connections: a client on this host has closed its end, but its FIN does not
/// arrive. Confined to the event loop.
///
/// Linux lists the client's own socket in `/proc/net/tcp` and `tcp6`. The states FIN_WAIT1 and
/// FIN_WAIT2 prove that the client has closed. Any other state, or no entry, proves nothing: the
/// client may be in another network namespace. Reading these tables is slow if there are many
/// sockets. So a background thread reads them, only one read runs at a time, and each read answers
/// all checks that were requested before it began.
public final class HalfOpen {
    private static final System.Logger LOG = System.getLogger(HalfOpen.class.getName());
    private static final Path TABLES = Path.of("/proc/self/net");
    private static final Set<String> FIN_SENT = Set.of("04", "05");

    private record PendingCheck(Connection connection, Consumer<Boolean> answer) {}

    private final Executor loop;
    private final Executor reader;
    private final Path tables;

    private List<PendingCheck> open = new ArrayList<>();
    private boolean reading;

    public HalfOpen(Executor loop, Executor reader, Path tables) {
        this.loop = loop;
        this.reader = reader;
        this.tables = tables;
    }

    /// Uses the socket tables in `/proc`. If they do not exist, no connection counts as half-open.
    public static HalfOpen ofThisSystem(Executor loop) {
        return new HalfOpen(loop, task -> Thread.ofVirtual().name("half-open").start(task), TABLES);
    }

    /// Answers on the event loop whether the connection is half-open.
    void check(Connection connection, Consumer<Boolean> answer) {
        open.add(new PendingCheck(connection, answer));
        if (!reading) {
            read();
        }
    }

    private void read() {
        reading = true;
        List<PendingCheck> asked = open;
        open = new ArrayList<>();
        List<Connection> connections = asked.stream().map(PendingCheck::connection).toList();
        reader.execute(() -> {
            Set<Connection> found = find(connections);
            try {
                loop.execute(() -> tell(asked, found));
            } catch (RejectedExecutionException closed) {
                // the server is closed, and nobody waits for the answer
            }
        });
    }

    private void tell(List<PendingCheck> asked, Set<Connection> found) {
        reading = false;
        if (!open.isEmpty()) {
            read();
        }
        asked.forEach(each -> each.answer().accept(found.contains(each.connection())));
    }

    private Set<Connection> find(List<Connection> connections) {
        Map<String, Connection> byEnds = new HashMap<>();
        for (Connection each : connections) {
            byEnds.put(listed(each.client(), "") + " " + listed(each.server(), ""), each);
            if (each.client().getAddress() instanceof Inet4Address) {
                String mapped = "0000000000000000" + word(new byte[] {0, 0, -1, -1}, 0);
                byEnds.put(
                        listed(each.client(), mapped) + " " + listed(each.server(), mapped), each);
            }
        }
        Set<Connection> found = new HashSet<>();
        for (String table : List.of("tcp", "tcp6")) {
            Path file = tables.resolve(table);
            if (Files.exists(file)) {
                try (BufferedReader lines = Files.newBufferedReader(file)) {
                    lines.lines().forEach(line -> addIfFinSent(line, byEnds, found));
                } catch (IOException | UncheckedIOException e) {
                    LOG.log(Level.WARNING, "{0}: {1}", file, e.toString());
                }
            }
        }
        return found;
    }

    /// Adds the connection of one line of the socket table to `found`, if it is being checked and
    /// has sent its FIN. The first columns are: number, local address, remote address, state.
    private static void addIfFinSent(
            String line, Map<String, Connection> byEnds, Set<Connection> found) {
        if (!line.contains(" 04 ") && !line.contains(" 05 ")) {
            // Skip most lines without splitting them: tens of thousands may be in TIME_WAIT.
            return;
        }
        String[] columns = line.strip().split(" +", 5);
        if (columns.length == 5 && FIN_SENT.contains(columns[3])) {
            Connection connection = byEnds.get(columns[1] + " " + columns[2]);
            if (connection != null) {
                found.add(connection);
            }
        }
    }

    /// Formats an address and port as in `/proc/net/tcp`: in hexadecimal, with the address as
    /// 32-bit words in native byte order.
    private static String listed(InetSocketAddress end, String prefix) {
        InetAddress address = end.getAddress();
        byte[] bytes = address.getAddress();
        StringBuilder hex = new StringBuilder(prefix);
        for (int at = 0; at < bytes.length; at += Integer.BYTES) {
            hex.append(word(bytes, at));
        }
        return hex + ":" + HexFormat.of().withUpperCase().toHexDigits((char) end.getPort());
    }

    private static String word(byte[] bytes, int at) {
        int word = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).getInt(at);
        return HexFormat.of().withUpperCase().toHexDigits(word);
    }
}
