package io.epmesh.api.config;

import io.epmesh.base.files.AtomicFile;
import io.epmesh.base.files.FileErrors;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.OwnAddresses;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/// Chooses the default of `port-base`, the first of the peer's four ports. Erlang nodes with fixed
/// ports often use 4370 too. In that case a new peer moves to 14370, and saves this choice in the
/// file `port-base` of its data directory.
public final class PortBase {
    private static final System.Logger LOG = System.getLogger(PortBase.class.getName());

    static final int USUAL = 4370;
    static final int SPARE = 14370;

    // Offsets from the base, which is itself the gossip port.
    static final int HTTP = 1;
    static final int RELAY = 2;
    static final int DNS = 3;

    private static final Duration SAVE_RETRY = Duration.ofSeconds(2);

    private PortBase() {}

    /// Returns the alternative to a port base. A peer tries the hosts in `join` at both bases.
    static int other(int base) {
        return base == USUAL ? SPARE : USUAL;
    }

    /// Adds the choice of an earlier start, unless the operator has set the key.
    ///
    /// @throws ConfigurationException if the choice cannot be read
    public static Sources withSaved(Sources sources, HostFacts facts)
            throws ConfigurationException {
        Path file =
                file(
                        sources.value(
                                ConfigurationKey.DATA_DIR,
                                facts.stateDir().toString(),
                                Syntax.DIRECTORY));
        if (sources.has(ConfigurationKey.PORT_BASE) || !Files.exists(file)) {
            return sources;
        }
        try {
            return sources.with(setting(Files.readString(file).strip(), file));
        } catch (IOException e) {
            throw new ConfigurationException(
                    "port-base: cannot read %s. Make it readable, or set port-base"
                            .formatted(file));
        }
    }

    /// Moves to the spare base if that avoids a conflict, and logs the move. A peer that has run
    /// before never moves, because firewalls and other peers rely on its ports.
    ///
    /// @param usual the configuration that `sources` and `facts` give
    public static Configuration avoidConflict(Configuration usual, Sources sources, HostFacts facts)
            throws ConfigurationException {
        Optional<Move> move = move(usual, sources, facts);
        move.ifPresent(it ->
                LOG.log(
                        Level.WARNING,
                        "port-base: {0}, so this peer takes {1} and upwards. Open its gossip"
                                + " port to the other peers, or set port-base",
                        it.conflict(),
                        "" + SPARE));
        return move.map(Move::moved).orElse(usual);
    }

    record Move(Configuration moved, String conflict) {}

    /// The decision of [#avoidConflict]; empty if the peer keeps its ports.
    static Optional<Move> move(Configuration usual, Sources sources, HostFacts facts)
            throws ConfigurationException {
        if (!usual.isDefault(ConfigurationKey.PORT_BASE)
                || Files.exists(usual.dataDir().resolve("identity"))) {
            return Optional.empty();
        }
        Optional<String> conflict = conflict(usual);
        if (conflict.isEmpty()) {
            return Optional.empty();
        }
        Path file = file(usual.dataDir());
        Configuration moved = Configuration.of(sources.with(setting("" + SPARE, file)), facts);
        return conflict(moved).isPresent()
                ? Optional.empty()
                : Optional.of(new Move(moved, conflict.get()));
    }

    /// Saves the spare port base in the data directory, if [#avoidConflict] has selected it.
    public static void saveMove(Configuration peer) {
        Path file = file(peer.dataDir());
        if (!peer.settings().contains(setting("" + SPARE, file)) || Files.exists(file)) {
            return;
        }
        try {
            save(peer.dataDir());
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "port-base: cannot write {0}, and will keep trying: {1}",
                    file,
                    FileErrors.reason(e));
            Thread.ofVirtual().name("port-base").start(() -> saveLater(peer.dataDir()));
        }
    }

    private static void save(Path dataDir) throws IOException {
        Files.createDirectories(dataDir);
        // World-readable, because any user's 'epmesh env' reads the file while the peer is down.
        AtomicFile.write(file(dataDir), SPARE + "\n", PosixFilePermissions.fromString("rw-r--r--"));
    }

    /// Retries until the port base is saved. Once the disk has room, the peer also writes its
    /// identity file, and a peer with that file never moves to the spare base. Without the saved
    /// base, the next start would therefore return to the usual ports.
    private static void saveLater(Path dataDir) {
        while (!Files.exists(file(dataDir))) {
            LockSupport.parkNanos(SAVE_RETRY.toNanos());
            try {
                save(dataDir);
            } catch (IOException e) {
                LOG.log(Level.DEBUG, "port-base: still not saved: {0}", FileErrors.reason(e));
            }
        }
    }

    private static Optional<String> conflict(Configuration peer) {
        Map<ConfigurationKey, InetSocketAddress> ports = ports(peer);
        ports.keySet().removeIf(key -> !peer.isDefault(key));
        return NodePorts.read().stream()
                .filter(node -> ports.values().stream().anyMatch(it -> node.contains(it.getPort())))
                .map(NodePorts::text)
                .findFirst()
                .or(() ->
                        ports.entrySet().stream()
                                .filter(it -> isTaken(it.getKey(), it.getValue()))
                                .map(it -> "port %d is in use".formatted(it.getValue().getPort()))
                                .findFirst());
    }

    /// The four ports by their keys. An address that is not known yet is the wildcard.
    static Map<ConfigurationKey, InetSocketAddress> ports(Configuration peer) {
        InetAddress gossip = peer.gossip().follows() ? Addresses.ANY_V4 : peer.gossip().address();
        Map<ConfigurationKey, InetSocketAddress> ports = new EnumMap<>(ConfigurationKey.class);
        ports.put(
                ConfigurationKey.GOSSIP_PORT, new InetSocketAddress(gossip, peer.gossip().port()));
        ports.put(ConfigurationKey.RELAY_PORT, new InetSocketAddress(gossip, peer.relay().port()));
        peer.http().ifPresent(it -> ports.put(ConfigurationKey.HTTP, it));
        peer.dns().ifPresent(it -> ports.put(ConfigurationKey.DNS, it));
        return ports;
    }

    private static boolean isTaken(ConfigurationKey key, InetSocketAddress address) {
        return (address.getAddress().isAnyLocalAddress()
                        || OwnAddresses.contains(address.getAddress()))
                && ListenCheck.failure(key, address).isPresent();
    }

    private static Path file(Path dataDir) {
        return dataDir.resolve("port-base");
    }

    private static Setting setting(String value, Path file) {
        return new Setting(ConfigurationKey.PORT_BASE.key(), value, "file " + file + ":1");
    }
}
