package io.epmesh.cli.check;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.ListenCheck;
import io.epmesh.api.config.SavedPort;
import io.epmesh.api.config.Setting;
import io.epmesh.api.config.SocketUnits;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.base.network.Addresses;
import io.epmesh.cli.session.LocalPeer;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.names.PeerEntry;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The running peer that a restart would replace.
///
/// @param settings with their origins
/// @param isService whether it has its EPMD port from the packaged socket unit
record ReplacedPeer(
        Path dataDir, List<Setting> settings, List<ListenCheck.Port> ports, boolean isService) {
    /// Looks at the port that the data directory has recorded too, because the file may change
    /// `epmd-port`.
    static Optional<ReplacedPeer> by(Configuration next, Terminal terminal)
            throws InterruptedException {
        int last = new SavedPort(next).lastServed();
        if (last == next.epmd().port()) {
            return at(last, terminal);
        }
        Optional<ReplacedPeer> peer =
                at(last, terminal).filter(it -> it.dataDir.equals(next.dataDir()));
        return peer.isPresent() ? peer : at(next.epmd().port(), terminal);
    }

    /// Asks the peer at a port, unless the connection would start a service.
    static Optional<ReplacedPeer> at(int port, Terminal terminal) throws InterruptedException {
        Optional<SocketUnits> units = port == 0 ? Optional.empty() : SocketUnits.at(port);
        if (port == 0 || units.filter(SocketUnits::startsOnConnection).isPresent()) {
            return Optional.empty();
        }
        try (MeshClient client =
                MeshClient.connect(LocalPeer.loopback(), port, terminal.timing().session())) {
            List<Setting> settings = client.settings();
            Configuration peer =
                    Configuration.of(
                            LocalPeer.sourcesOf(settings, port),
                            HostFacts.read(terminal.environment()));
            List<ListenCheck.Port> ports = new ArrayList<>(ListenCheck.ports(peer));
            // The EPMD server listens on these addresses besides those of its setting.
            Stream.concat(
                            Stream.of(Addresses.LOOPBACK_V6),
                            peer.relay().meshAddresses().keySet().stream())
                    .map(it -> new InetSocketAddress(it, port))
                    .forEach(it -> ports.add(new ListenCheck.Port(ConfigurationKey.EPMD_PORT, it)));
            if (peer.gossip().stack().isPresent()) {
                client.peers().stream()
                        .filter(PeerEntry::self)
                        .map(it -> it.gossipAddress().replaceFirst(".*:", ""))
                        .filter(it -> it.matches("\\d{1,5}"))
                        .forEach(it -> ports.add(anywhere(Integer.parseInt(it))));
                ports.add(anywhere(peer.gossip().port())); // it may advertise another port
            } else if (settings.stream().anyMatch(ReplacedPeer::isDefaultAddress)
                    && !peer.gossip().address().isLoopbackAddress()) {
                ports.add(anywhere(peer.gossip().port())); // a seed listens on all its addresses
            }
            boolean isService = units.filter(SocketUnits::isForPeer).isPresent();
            return Optional.of(new ReplacedPeer(peer.dataDir(), settings, ports, isService));
        } catch (MeshClientException noPeer) {
            return Optional.empty();
        } catch (ConfigurationException e) {
            terminal.error("warning: the running peer's ports are unknown: " + e.getMessage());
            return Optional.empty();
        }
    }

    private static boolean isDefaultAddress(Setting setting) {
        return setting.key().equals(ConfigurationKey.GOSSIP_ADDRESS.key())
                && setting.origin().equals("default");
    }

    private static ListenCheck.Port anywhere(int gossipPort) {
        return new ListenCheck.Port(
                ConfigurationKey.GOSSIP_PORT, new InetSocketAddress(Addresses.ANY_V4, gossipPort));
    }

    /// Whether the peer has read a setting from a file.
    boolean hasRead(Path file) {
        return settings.stream()
                .map(Setting::origin)
                .filter(it -> it.startsWith("file "))
                .map(it -> Path.of(it.replaceFirst("(?s)file (.*):\\d+", "$1")))
                .anyMatch(it -> ServiceUnit.isSameFile(it, file));
    }

    /// The peer's flags and variables, for the keys that have their defaults in `next`.
    List<Setting> missingFrom(Configuration next) {
        return settings.stream()
                .filter(it -> !it.origin().startsWith("file ") && !it.origin().equals("default"))
                .filter(it -> ConfigurationKey.of(it.key()).filter(next::isDefault).isPresent())
                .toList();
    }
}
