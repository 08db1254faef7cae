package io.epmesh.api.config;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.PortRange;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.gossip.discovery.JoinTarget;
import io.epmesh.gossip.stack.StackSettings;
import io.epmesh.gossip.transport.KeySource;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The configuration of a peer. It is read once, at startup. Immutable.
///
/// @param takeover whether to replace an epmd that has the port, and to keep its names
/// @param nodeTls whether the peer keeps a certificate for its nodes; only with a key file
/// @param leavesOnStop whether a signal makes the peer leave the mesh before it exits
/// @param operatorFile holds the token for writes; empty: the peer creates one
/// @param dataDir an absolute path
/// @param http where the HTTP interface listens; empty: it is off
/// @param metrics where other hosts get metrics and health checks; empty: it is off
/// @param dns where the name server listens; empty: it is off
/// @param staticPorts rules for unregistered nodes; the first match wins
/// @param logFile empty: the log goes to standard error
/// @param settings all values with their origins, in the order of [ConfigurationKey]
public record Configuration(
        Epmd epmd,
        boolean takeover,
        Host host,
        Gossip gossip,
        boolean nodeTls,
        boolean leavesOnStop,
        Optional<Path> operatorFile,
        Path dataDir,
        Optional<InetSocketAddress> http,
        Optional<InetSocketAddress> metrics,
        Optional<InetSocketAddress> dns,
        Relay relay,
        List<StaticPort> staticPorts,
        Level logLevel,
        Optional<Path> logFile,
        LogFormat logFormat,
        List<Setting> settings) {

    /// EPMD's registered port.
    public static final int EPMD_PORT = 4369;

    /// The message for a peer that gossips only on loopback because it has no mesh key.
    public static final String WITHOUT_KEY =
            "no other host can join this peer, because it has no key. For a mesh, run 'epmesh keys new FILE', and start each peer with a copy in --key-file";

    /// The UDP port of multicast discovery. All peers share it, whatever their gossip ports.
    static final int BEACON_PORT = 4370;

    public Configuration {
        staticPorts = List.copyOf(staticPorts);
        settings = List.copyOf(settings);
    }

    /// The EPMD server.
    ///
    /// @param port 1..65535, or 0 for any free one
    /// @param addresses where to listen besides loopback; empty: on all addresses
    /// @param lookups which other hosts may look up names
    /// @param meshReaders which of them may read the whole mesh
    /// @param registrations which other hosts may register nodes
    /// @param remoteAccess whether clients on loopback may have the peer connect them to nodes
    /// @param packetTimeout how long an unfinished request may take
    /// @param replyDelay how long each connection waits before it is read
    /// @param relaxedCommandCheck whether to obey STOP, and KILL while nodes are registered
    /// @param stopsOnKill whether a KILL that was accepted ends the peer
    /// @param asksNodes whether peers may connect to this host's Erlang nodes by themselves
    public record Epmd(
            int port,
            List<InetAddress> addresses,
            Allowed lookups,
            Allowed meshReaders,
            Allowed registrations,
            boolean remoteAccess,
            Duration packetTimeout,
            Duration replyDelay,
            boolean relaxedCommandCheck,
            boolean stopsOnKill,
            boolean asksNodes) {
        /// Whether this peer may connect to a local node to ask for its full name. Only BEAM nodes
        /// are probed: other implementations would treat the probe as a real client, and many C
        /// nodes accept only one connection.
        public boolean mayProbe(PortInfo node) {
            return asksNodes && node.isBeam() && node.port() != 0;
        }
    }

    /// This host's names and addresses.
    ///
    /// @param names host parts of this host's nodes, canonical one first, never empty
    /// @param advertise where this host's nodes are reached, one per address family, never empty
    public record Host(List<String> names, List<InetAddress> advertise) {}

    /// How peers find and reach each other.
    ///
    /// @param meshName peers with different mesh names ignore each other
    /// @param address where to listen
    /// @param follows whether `address` tracks the source address of the network path to the `join`
    ///   hosts. Until a path is found, it is the host's main address or loopback
    /// @param port 1..65535, or 0 for any free one
    /// @param advertised where other peers connect; empty: at `address` and `port`
    /// @param join where to look for peers; may be empty
    /// @param key the mesh's shared key; without it gossip is in clear text
    /// @param insecure whether clear text is allowed beyond loopback
    /// @param stack empty for the default one
    public record Gossip(
            String meshName,
            InetAddress address,
            boolean follows,
            int port,
            Optional<InetSocketAddress> advertised,
            List<JoinTarget> join,
            Optional<KeySource> key,
            boolean insecure,
            Optional<StackSettings> stack) {
        /// {@return the key file; empty if there is no key, or if it comes from an environment
        /// variable or a pipe}
        public Optional<Path> keyFile() {
            return key.flatMap(KeySource::file);
        }

        /// {@return whether the gossip stack connects directly to the gossip ports of the peers in
        /// `join`}
        public boolean dialsPeers() {
            return stack.isEmpty() || stack.get().dialsPeers();
        }

        /// {@return whether no setting lets this peer meet another}
        public boolean isStandalone() {
            return join.isEmpty() && key.isEmpty() && !insecure && stack.isEmpty();
        }

        Gossip withAddress(InetAddress moved) {
            return new Gossip(
                    meshName, moved, follows, port, advertised, join, key, insecure, stack);
        }
    }

    /// Settings of the relay, which proxies connections between Erlang nodes. A relayed connection
    /// is called a cable.
    ///
    /// @param meshHost a virtual host name, as in `x@mesh`, for nodes that may run on any host
    /// @param port the port for trunks between relays, on the gossip address: 1..65535, or 0 for
    ///   any free port
    /// @param cablePorts the ports at which other hosts reach this host's nodes
    public record Relay(
            RelayMode mode, Optional<MeshHost> meshHost, int port, PortRange cablePorts) {
        /// {@return the names of the mesh host; none if there is none}
        public List<String> meshHosts() {
            return meshHost.map(MeshHost::names).orElse(List.of());
        }

        public boolean isOn() {
            return mode != RelayMode.OFF || meshHost.isPresent();
        }

        /// The mesh host's names, by the loopback address that they resolve to.
        public Map<InetAddress, List<String>> meshAddresses() {
            return meshHost.map(MeshHost::namesByAddress).orElse(Map.of());
        }
    }

    /// Parses all values, and derives defaults from `facts`.
    ///
    /// @throws ConfigurationException on the first invalid value
    public static Configuration of(Sources sources, HostFacts facts) throws ConfigurationException {
        return new ConfigurationReader(sources, facts).read();
    }

    /// A copy for after the host's addresses have changed. Defaults derived from them are
    /// recomputed; explicit values are kept.
    ///
    /// @param address where gossip listens now
    /// @param hostAddresses as in [HostFacts#addresses]
    public Configuration movedTo(InetAddress address, List<InetAddress> hostAddresses) {
        Map<String, String> newValues = new HashMap<>();
        Host newHost = host;
        if (isDefault(ConfigurationKey.HOST_NAME)) {
            List<String> names =
                    Stream.concat(
                                    host.names().stream().filter(name -> !isLiteral(name)),
                                    Stream.concat(hostAddresses.stream(), Stream.of(address))
                                            .filter(it -> !it.isLoopbackAddress())
                                            .distinct()
                                            .map(Addresses::unscoped))
                            .toList();
            newHost = new Host(names, newHost.advertise());
            newValues.put(ConfigurationKey.HOST_NAME.key(), String.join(",", names));
        }
        if (isDefault(ConfigurationKey.ADVERTISE)) {
            newHost = new Host(newHost.names(), List.of(address));
            newValues.put(ConfigurationKey.ADVERTISE.key(), Addresses.unscoped(address));
        }
        if (isDefault(ConfigurationKey.GOSSIP_ADDRESS)) {
            newValues.put(ConfigurationKey.GOSSIP_ADDRESS.key(), Addresses.unscoped(address));
        }
        return with(newHost, gossip.withAddress(address), newValues);
    }

    /// A copy that shows the bound port as the default of `gossip-port`.
    public Configuration boundTo(int port) {
        ConfigurationKey key = ConfigurationKey.GOSSIP_PORT;
        return isDefault(key) ? with(host, gossip, Map.of(key.key(), "" + port)) : this;
    }

    /// Returns a copy with new advertised addresses. Used when the addresses of the interface or
    /// network in `advertise` change.
    public Configuration advertising(List<InetAddress> addresses) {
        return with(new Host(host.names(), addresses), gossip, Map.of());
    }

    /// The items of `gossip-address` or `advertise`; empty if the key names only fixed addresses.
    public List<AddressSelector> selectors(ConfigurationKey key) {
        List<AddressSelector> items = Syntax.ADVERTISED.read(value(key)).orElseThrow();
        return items.stream().allMatch(AddressSelector.Fixed.class::isInstance) ? List.of() : items;
    }

    /// {@return the value of a key, as `config show` prints it}
    public String value(ConfigurationKey key) {
        return settings.stream()
                .filter(it -> it.key().equals(key.key()))
                .findAny()
                .orElseThrow()
                .value();
    }

    /// {@return those of the settings that an operator has given, and that differ from these}
    public List<Setting> changesIn(List<Setting> next) {
        return next.stream()
                .filter(it -> !it.origin().equals("default"))
                .filter(it ->
                        !it.value().equals(value(ConfigurationKey.of(it.key()).orElseThrow())))
                .toList();
    }

    /// Returns a copy with new host names. The IP literals in `host-name` are kept.
    public Configuration renamed(List<String> hostNames) {
        List<String> names =
                Stream.concat(
                                hostNames.stream(),
                                host.names().stream().filter(Configuration::isLiteral))
                        .distinct()
                        .toList();
        return with(
                new Host(names, host.advertise()),
                gossip,
                Map.of(ConfigurationKey.HOST_NAME.key(), String.join(",", names)));
    }

    /// @param newValues the changed settings, by key
    private Configuration with(Host newHost, Gossip newGossip, Map<String, String> newValues) {
        return new Configuration(
                epmd,
                takeover,
                newHost,
                newGossip,
                nodeTls,
                leavesOnStop,
                operatorFile,
                dataDir,
                http,
                metrics,
                dns,
                relay,
                staticPorts,
                logLevel,
                logFile,
                logFormat,
                settings.stream()
                        .map(it ->
                                new Setting(
                                        it.key(),
                                        newValues.getOrDefault(it.key(), it.value()),
                                        it.origin()))
                        .toList());
    }

    /// {@return whether the operator gave no value for a key}
    public boolean isDefault(ConfigurationKey key) {
        return settings.stream()
                .anyMatch(it -> it.key().equals(key.key()) && it.origin().equals("default"));
    }

    private static boolean isLiteral(String name) {
        return Syntax.ADDRESS.read(name).isPresent();
    }
}
