package io.epmesh.base.system;

import io.epmesh.base.network.Addresses;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The TCP sockets that listen on some ports of this network namespace, from Linux's
/// `/proc/net/tcp` and `tcp6`. Immutable.
public final class ListeningSockets {
    private static final Path TABLES = Path.of("/proc/self/net");
    private static final String LISTENING = "0A";
    private static final Pattern SPACES = Pattern.compile("\\s+");

    /// Reading a table stops after this many consecutive rows that are not listeners. That is safe
    /// on Linux, which lists all listeners first, but not on gVisor. Only Linux numbers its rows
    /// sequentially from 0, so a row counts towards the limit only if its number equals its
    /// position.
    private static final int CONNECTIONS_TO_READ = 32;

    private final Map<Integer, List<Listener>> byPort;

    private ListeningSockets(Map<Integer, List<Listener>> byPort) {
        this.byPort = byPort;
    }

    /// A listening socket.
    ///
    /// @param address may be the wildcard address
    /// @param inode identifies the socket until the next boot
    public record Listener(InetAddress address, long inode) {

        /// The address at which this host reaches the socket: loopback if it has the wildcard.
        public InetAddress dialAddress() {
            if (!address.isAnyLocalAddress()) {
                return address;
            }
            return address instanceof Inet6Address ? Addresses.LOOPBACK_V6 : Addresses.LOOPBACK_V4;
        }
    }

    /// Supplies the listening sockets, so that tests can replace the kernel's tables.
    public interface Source {
        /// The sockets that listen on `ports` now; empty if the system does not list them.
        Optional<ListeningSockets> read(Set<Integer> ports);
    }

    /// Reads the kernel's tables, and keeps only the sockets on `ports`. The time does not grow
    /// with the number of connections, because Linux lists listening sockets first.
    ///
    /// @return empty if the system does not list its sockets
    public static Optional<ListeningSockets> read(Set<Integer> ports) {
        return read(TABLES, ports);
    }

    /// Like [#read(Set)], for the network namespace of another process.
    public static Optional<ListeningSockets> readOfProcess(long pid, Set<Integer> ports) {
        return read(Path.of("/proc/" + pid + "/net"), ports);
    }

    static Optional<ListeningSockets> read(Path directory, Set<Integer> ports) {
        Map<Integer, List<Listener>> byPort = new HashMap<>();
        boolean any = false;
        for (String table : List.of("tcp", "tcp6")) {
            Path file = directory.resolve(table);
            if (Files.exists(file)) { // a kernel without IPv6 has no tcp6
                try (BufferedReader lines = Files.newBufferedReader(file)) {
                    add(lines, ports, byPort);
                    any = true;
                } catch (IOException e) {
                    return Optional.empty();
                }
            }
        }
        // Linux repeats rows of a table that grows while it is read.
        byPort.replaceAll((_, listeners) -> listeners.stream().distinct().toList());
        return any ? Optional.of(new ListeningSockets(byPort)) : Optional.empty();
    }

    /// Adds the listeners on `ports` from one table to `byPort`. The table's columns are: row
    /// number, local address, remote address, state, queues, timer, retransmits, user, timeout,
    /// inode.
    private static void add(
            BufferedReader lines, Set<Integer> ports, Map<Integer, List<Listener>> byPort)
            throws IOException {
        String heading = lines.readLine();
        String line = heading == null ? null : lines.readLine();
        for (int row = 0, connections = 0;
                line != null && connections < CONNECTIONS_TO_READ;
                row++, line = lines.readLine()) {
            String[] columns = SPACES.split(line.strip(), 11);
            if (columns.length < 10 || !columns[3].equals(LISTENING)) {
                connections = columns[0].equals(row + ":") ? connections + 1 : 0;
                continue;
            }
            connections = 0;
            int colon = columns[1].indexOf(':');
            int port = Integer.parseInt(columns[1].substring(colon + 1), 16);
            if (ports.contains(port)) {
                Listener listener =
                        new Listener(
                                address(columns[1].substring(0, colon)),
                                Long.parseLong(columns[9]));
                byPort.computeIfAbsent(port, _ -> new ArrayList<>()).add(listener);
            }
        }
    }

    /// Parses an address of the table: 32-bit words in hex, each in the machine's byte order.
    static InetAddress address(String hex) throws UnknownHostException {
        ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
        for (int i = 0; i < hex.length(); i += 8) {
            bytes.putInt(Integer.parseUnsignedInt(hex, i, i + 8, 16));
        }
        return InetAddress.getByAddress(bytes.array());
    }

    /// {@return the sockets that listen on a port, on any address}
    public List<Listener> at(int port) {
        return byPort.getOrDefault(port, List.of());
    }

    /// {@return the inode of the only socket that listens on a port; empty if there are none or
    /// several}
    public OptionalLong soleInodeAt(int port) {
        List<Listener> listeners = at(port);
        return listeners.size() == 1
                ? OptionalLong.of(listeners.getFirst().inode())
                : OptionalLong.empty();
    }

    /// Selects the sockets that would accept a connection to `address`. Sockets bound to exactly
    /// that address take precedence, then sockets bound to the wildcard of its family, then sockets
    /// bound to the IPv6 wildcard.
    ListeningSockets accepting(InetSocketAddress address) {
        InetAddress any =
                address.getAddress() instanceof Inet6Address ? Addresses.ANY_V6 : Addresses.ANY_V4;
        for (InetAddress bound : List.of(address.getAddress(), any, Addresses.ANY_V6)) {
            List<Listener> found =
                    at(address.getPort()).stream()
                            .filter(it -> it.address().equals(bound))
                            .toList();
            if (!found.isEmpty()) {
                return new ListeningSockets(Map.of(address.getPort(), found));
            }
        }
        return new ListeningSockets(Map.of());
    }

    Set<Long> inodes() {
        return byPort.values().stream()
                .flatMap(List::stream)
                .map(Listener::inode)
                .collect(Collectors.toSet());
    }

    Set<Integer> ports(BiPredicate<Integer, Listener> condition) {
        Set<Integer> ports = new HashSet<>();
        byPort.forEach((port, listeners) -> {
            if (listeners.stream().anyMatch(listener -> condition.test(port, listener))) {
                ports.add(port);
            }
        });
        return ports;
    }
}
