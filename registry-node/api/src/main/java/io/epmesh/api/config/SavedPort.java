package io.epmesh.api.config;

import io.epmesh.base.files.AtomicFile;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.ListeningSockets;
import io.epmesh.base.system.ListeningSockets.Listener;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.base.system.SocketHolders;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The state of the EPMD port that is saved in the data directory, in two files of one line each.
///
/// - `epmd-port`: the port that the peer has served. It may take that port back from an epmd.
/// - `epmd-address`: the addresses to which a replaced epmd was restricted. They are the default of
///   that key until the operator sets it. The launcher and the Debian package read this file too.
public final class SavedPort {
    private static final Logger LOG = System.getLogger(SavedPort.class.getName());
    private static final int PROBE_MILLIS = 1_000;

    private final Configuration configuration;
    private final Path portFile;
    private final Path addressFile;

    public SavedPort(Configuration configuration) {
        this.configuration = configuration;
        this.portFile = configuration.dataDir().resolve("epmd-port");
        this.addressFile = configuration.dataDir().resolve("epmd-address");
    }

    /// Adds the listen addresses of the epmd that this peer replaces or has replaced. Addresses
    /// that the operator has set take precedence.
    ///
    /// @param imports whether the command imports from the running epmd even without `takeover`
    public static Sources withAddresses(Sources sources, HostFacts facts, boolean imports)
            throws ConfigurationException {
        Configuration given = Configuration.of(sources, facts);
        SavedPort savedPort = new SavedPort(given);
        Optional<Setting> running =
                imports || given.takeover() ? savedPort.addressesOfRunningEpmd() : Optional.empty();
        Optional<Setting> addresses = running.isPresent() ? running : savedPort.savedAddresses();
        return addresses.map(sources::with).orElse(sources);
    }

    /// The saved value of `epmd-address`, if the operator has not set that key.
    ///
    /// @throws ConfigurationException if the file cannot be read. Ignoring it would expose a
    ///   restricted port on all addresses
    public Optional<Setting> savedAddresses() throws ConfigurationException {
        if (!configuration.isDefault(ConfigurationKey.EPMD_ADDRESS)) {
            return Optional.empty();
        }
        try {
            return read(addressFile).map(this::setting);
        } catch (IOException e) {
            throw new ConfigurationException(
                    "epmd-address: cannot read %s. Make it readable, or set epmd-address"
                            .formatted(addressFile));
        }
    }

    /// The addresses on which the running epmd listens, as a value for `epmd-address`. Empty if the
    /// epmd listens on all addresses, or the operator has set that key.
    public Optional<Setting> addressesOfRunningEpmd() {
        if (!configuration.isDefault(ConfigurationKey.EPMD_ADDRESS)) {
            return Optional.empty();
        }
        int port = configuration.epmd().port();
        return restriction(
                        ListeningSockets.read(Set.of(port))
                                .map(all -> ofOthers(all.at(port)))
                                .orElseGet(() -> probed(port)))
                .map(this::setting);
    }

    private static List<InetAddress> ofOthers(List<Listener> listeners) {
        Set<Long> inodes = listeners.stream().map(Listener::inode).collect(Collectors.toSet());
        return SocketHolders.isHeldByThisProcess(inodes)
                ? List.of()
                : listeners.stream().map(Listener::address).toList();
    }

    /// For systems that do not list their sockets: tries the addresses of this host.
    private static List<InetAddress> probed(int port) {
        List<InetAddress> own = new ArrayList<>(OwnAddresses.nonLoopback());
        own.add(OwnAddresses.loopback());
        List<InetAddress> open = own.stream().filter(it -> accepts(it, port)).toList();
        return own.size() > 1 && open.equals(own) ? List.of(Addresses.ANY_V6) : open;
    }

    private static boolean accepts(InetAddress address, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, port), PROBE_MILLIS);
            return true;
        } catch (IOException closed) {
            return false;
        }
    }

    /// Joins an epmd's listening addresses with commas; empty if there are none, or they cover all
    /// addresses. An epmd always answers on 127.0.0.1, so `::` alone must be a dual-stack socket.
    static Optional<String> restriction(List<InetAddress> bound) {
        if (bound.isEmpty()
                || (bound.contains(Addresses.ANY_V6)
                        && (bound.size() == 1 || bound.contains(Addresses.ANY_V4)))) {
            return Optional.empty();
        }
        return Optional.of(
                bound.stream().map(Addresses::text).sorted().collect(Collectors.joining(",")));
    }

    /// Whether the peer has served this port before, and `takeover` is not set either way.
    public boolean mayReclaim() {
        int port = configuration.epmd().port();
        return configuration.isDefault(ConfigurationKey.TAKEOVER)
                && port != 0
                && port == lastServed();
    }

    /// The port that the peer has served last; 0 if that is unknown.
    public int lastServed() {
        try {
            return read(portFile).map(Integer::parseInt).orElse(0);
        } catch (IOException | NumberFormatException e) {
            LOG.log(Level.WARNING, "cannot read {0}: {1}", portFile, e.toString());
            return 0;
        }
    }

    /// Saves `epmd-address` if its value was inherited from another epmd. Call this before that
    /// epmd is stopped.
    public void saveAddresses() {
        inherited().ifPresent(it -> write(addressFile, Optional.of(it.value())));
    }

    /// Records that the peer serves a port.
    public void served(int port) {
        write(portFile, Optional.of("" + port));
        inherited()
                .ifPresentOrElse(
                        it ->
                                LOG.log(
                                        Level.INFO,
                                        "epmd-address: {0}, like the epmd that this peer replaced."
                                                + " Set epmd-address to change that",
                                        it.value()),
                        () -> write(addressFile, Optional.empty()));
    }

    private Optional<Setting> inherited() {
        String origin = origin();
        return configuration.settings().stream().filter(it -> it.origin().equals(origin)).findAny();
    }

    private Setting setting(String addresses) {
        return new Setting(ConfigurationKey.EPMD_ADDRESS.key(), addresses, origin());
    }

    private String origin() {
        return "file " + addressFile + ":1";
    }

    private static Optional<String> read(Path file) throws IOException {
        return Files.exists(file) ? Optional.of(Files.readString(file).strip()) : Optional.empty();
    }

    /// Replaces or removes a file, unless it is up to date. Failures are only logged, because a
    /// peer must also run without a writable disk.
    private static void write(Path file, Optional<String> line) {
        try {
            if (read(file).equals(line)) {
                return;
            }
            if (line.isEmpty()) {
                Files.delete(file);
                return;
            }
            AtomicFile.write(file, line.get() + "\n");
        } catch (IOException e) {
            LOG.log(Level.WARNING, "cannot update {0} for the next start: {1}", file, e.toString());
        }
    }
}
