package io.epmesh.api.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.AddressPreference;
import io.epmesh.base.system.HostsLine;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.gossip.discovery.JoinTarget;
import io.epmesh.gossip.stack.StackSettings;
import io.epmesh.gossip.transport.KeySource;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Parses a configuration from its sources, and records each [Setting] for `config show`. An
/// instance is used once.
final class ConfigurationReader {
    /// The host names must fit into one gossiped value, with the rest of the peer's description.
    private static final int MAX_HOST_NAME_BYTES = 7_900;

    private final Sources sources;
    private final HostFacts facts;
    private final InetAddress loopback = OwnAddresses.loopback();
    private final Map<ConfigurationKey, Setting> settings = new EnumMap<>(ConfigurationKey.class);

    ConfigurationReader(Sources sources, HostFacts facts) {
        this.sources = sources;
        this.facts = facts;
    }

    Configuration read() throws ConfigurationException {
        Configuration.Epmd epmd =
                new Configuration.Epmd(
                        value(ConfigurationKey.EPMD_PORT, Syntax.LISTEN_PORT),
                        value(ConfigurationKey.EPMD_ADDRESS, Syntax.ADDRESSES),
                        value(ConfigurationKey.EPMD_ALLOW, Syntax.LOOKUPS_ALLOWED),
                        value(ConfigurationKey.MESH_READ_ALLOW, Syntax.LOOKUPS_ALLOWED),
                        value(ConfigurationKey.REGISTER_ALLOW, Syntax.REGISTRATIONS_ALLOWED),
                        value(ConfigurationKey.REMOTE_ACCESS, Syntax.BOOLEAN),
                        value(ConfigurationKey.PACKET_TIMEOUT, Syntax.TIME),
                        value(ConfigurationKey.REPLY_DELAY, Syntax.DELAY),
                        value(ConfigurationKey.RELAXED_COMMAND_CHECK, Syntax.BOOLEAN),
                        value(ConfigurationKey.STOP_ON_KILL, Syntax.BOOLEAN),
                        value(ConfigurationKey.ASK_NODES, Syntax.BOOLEAN));
        List<String> names = hostNames();
        int base = value(ConfigurationKey.PORT_BASE, "" + PortBase.USUAL, Syntax.PORT_BASE);
        Configuration.Gossip gossip = gossip(base);
        List<AddressSelector> advertise =
                value(
                        ConfigurationKey.ADVERTISE,
                        Addresses.unscoped(gossip.address()),
                        Syntax.ADVERTISED);
        return new Configuration(
                epmd,
                value(ConfigurationKey.TAKEOVER, "false", Syntax.BOOLEAN),
                new Configuration.Host(
                        names,
                        AddressSelector.selectAll(advertise, AddressPreference.NONE)
                                .orElse(List.of(loopback))),
                gossip,
                nodeTls(gossip),
                value(ConfigurationKey.LEAVE_ON_STOP, Syntax.BOOLEAN),
                file(ConfigurationKey.OPERATOR_FILE),
                directory(ConfigurationKey.DATA_DIR, facts.stateDir()),
                loopbackByDefault(
                        ConfigurationKey.HTTP, base + PortBase.HTTP, Syntax.LISTEN_ADDRESS),
                value(ConfigurationKey.METRICS, Syntax.LISTEN_ADDRESS).stream().findFirst(),
                loopbackByDefault(ConfigurationKey.DNS, base + PortBase.DNS, Syntax.LOOPBACK_PORT),
                relay(names, base),
                value(ConfigurationKey.STATIC_PORT, Syntax.STATIC_PORTS),
                value(ConfigurationKey.LOG_LEVEL, Syntax.LEVEL),
                file(ConfigurationKey.LOG_FILE),
                value(ConfigurationKey.LOG_FORMAT, Syntax.LOG_FORMAT),
                List.copyOf(settings.values()));
    }

    private boolean nodeTls(Configuration.Gossip gossip) throws ConfigurationException {
        boolean on = value(ConfigurationKey.NODE_TLS, Syntax.BOOLEAN);
        if (on && gossip.key().isEmpty()) {
            throw new ConfigurationException(
                    ConfigurationKey.NODE_TLS,
                    ("node-tls: the nodes' certificates are derived from the mesh's key (expected:"
                                    + " a key-file, made with 'epmesh keys new FILE'; from %s)")
                            .formatted(origin(ConfigurationKey.NODE_TLS)));
        }
        return on;
    }

    private Configuration.Gossip gossip(int base) throws ConfigurationException {
        int port = value(ConfigurationKey.GOSSIP_PORT, "" + base, Syntax.LISTEN_PORT);
        Optional<Path> password = file(ConfigurationKey.JOIN_PASSWORD_FILE);
        boolean insecure = value(ConfigurationKey.INSECURE_GOSSIP, Syntax.BOOLEAN);
        Optional<StackSettings> stack = stack(insecure);
        // A JGroups stack file may bind a port other than gossip-port. 0 stands for the bound port,
        // and is replaced once that is known.
        int ownPort = stack.filter(StackSettings::isFile).isPresent() ? 0 : port;
        OptionalInt otherPort =
                port == 0 || port == base
                        ? OptionalInt.of(PortBase.other(base))
                        : OptionalInt.empty();
        List<JoinTarget> join =
                value(
                        ConfigurationKey.JOIN,
                        Syntax.NONE,
                        Syntax.join(port == 0 ? base : ownPort, otherPort, password));
        Optional<KeySource> key = key();
        boolean mayUseNetwork = insecure || key.isPresent();
        boolean loopbackOnly =
                mayUseNetwork
                        ? join.isEmpty() && key.isEmpty() && stack.isEmpty()
                        : join.stream().allMatch(ConfigurationReader::isLoopback);
        InetAddress byDefault =
                loopbackOnly ? loopback : facts.addresses().stream().findFirst().orElse(loopback);
        AddressSelector selector =
                value(
                        ConfigurationKey.GOSSIP_ADDRESS,
                        Addresses.unscoped(byDefault),
                        Syntax.SELECTOR);
        InetAddress address = selector.select(AddressPreference.NONE).orElse(loopback);
        boolean staysOnLoopback =
                selector instanceof AddressSelector.Fixed && address.isLoopbackAddress();
        boolean follows = !loopbackOnly && !sources.has(ConfigurationKey.GOSSIP_ADDRESS);
        if (!mayUseNetwork && (follows || !staysOnLoopback)) {
            ConfigurationKey cause =
                    follows ? ConfigurationKey.JOIN : ConfigurationKey.GOSSIP_ADDRESS;
            String subject =
                    follows ? "join" : "gossip-address: " + sources.setting(cause, "").value();
            throw new ConfigurationException(
                    ConfigurationKey.INSECURE_GOSSIP,
                    ("%s: gossip beyond loopback is neither encrypted nor authenticated without a"
                                    + " key-file (expected: a key-file, made with 'epmesh keys new"
                                    + " FILE', or insecure-gossip = true to allow this; from %s)")
                            .formatted(subject, origin(cause)));
        }
        String mesh = value(ConfigurationKey.MESH_NAME, Syntax.MESH_NAME);
        Optional<InetSocketAddress> advertised =
                value(
                                ConfigurationKey.GOSSIP_ADVERTISE,
                                Syntax.GOSSIP_ADDRESS,
                                Syntax.gossipAdvertise(ownPort))
                        .stream()
                        .findFirst();
        return new Configuration.Gossip(
                mesh, address, follows, port, advertised, join, key, insecure, stack);
    }

    /// Parses the settings of the JGroups stack. The stack file is not read here, because an
    /// invalid file must not keep the EPMD server from starting.
    private Optional<StackSettings> stack(boolean insecure) throws ConfigurationException {
        Optional<Path> plugins = file(ConfigurationKey.GOSSIP_PLUGINS);
        ConfigurationKey key = ConfigurationKey.GOSSIP_STACK;
        String name = sources.value(key, Syntax.DEFAULT, Syntax.STACK);
        record(key, name);
        if (name.equals(Syntax.DEFAULT)) {
            return Optional.empty();
        }
        Set<String> given =
                Stream.of(ConfigurationKey.values())
                        .filter(sources::has)
                        .map(ConfigurationKey::key)
                        .collect(Collectors.toSet());
        return Optional.of(new StackSettings(name, plugins, insecure, given));
    }

    /// Whether a target is loopback, as with several peers on one host. The host's own name does
    /// not count, because it may resolve to any address.
    private static boolean isLoopback(JoinTarget target) {
        return target instanceof JoinTarget.Peer(String host, _, _)
                && (host.equals("localhost")
                        || Syntax.ADDRESS
                                .read(host)
                                .filter(InetAddress::isLoopbackAddress)
                                .isPresent());
    }

    private Configuration.Relay relay(List<String> hostNames, int base)
            throws ConfigurationException {
        RelayMode mode = value(ConfigurationKey.RELAY, Syntax.RELAY_MODE);
        List<String> names = value(ConfigurationKey.MESH_HOST, Syntax.MESH_HOST);
        int port =
                value(
                        ConfigurationKey.RELAY_PORT,
                        "" + (base + PortBase.RELAY),
                        Syntax.LISTEN_PORT);
        Map<String, List<InetAddress>> addresses = new HashMap<>();
        for (String name : names) {
            String origin = origin(ConfigurationKey.MESH_HOST);
            if (hostNames.contains(name)) {
                throw new ConfigurationException(
                        ConfigurationKey.MESH_HOST,
                        ("mesh-host: '%s' is a name of this host (expected: a name that no host"
                                        + " has; from %s)")
                                .formatted(name, origin));
            }
            List<InetAddress> own = facts.dedicatedLoopbacks(name);
            if (own.isEmpty()) {
                throw new ConfigurationException(
                        ConfigurationKey.MESH_HOST,
                        ("mesh-host: '%s' has no loopback address of its own in %s (expected: a"
                                        + " line such as '127.77.0.1 %s'; from %s)")
                                .formatted(
                                        name,
                                        HostsLine.SYSTEM_FILE,
                                        String.join(" ", names),
                                        origin));
            }
            addresses.put(name, own);
        }
        return new Configuration.Relay(
                mode,
                names.isEmpty() ? Optional.empty() : Optional.of(new MeshHost(names, addresses)),
                port,
                value(ConfigurationKey.CABLE_PORTS, Syntax.PORT_RANGE));
    }

    private Optional<InetSocketAddress> loopbackByDefault(
            ConfigurationKey key, int byDefault, Syntax<List<InetSocketAddress>> syntax)
            throws ConfigurationException {
        String address = Addresses.text(new InetSocketAddress(loopback, byDefault));
        return value(key, address, syntax).stream().findFirst();
    }

    private List<String> hostNames() throws ConfigurationException {
        List<String> names =
                value(ConfigurationKey.HOST_NAME, defaultHostNames(), Syntax.HOST_NAMES);
        int bytes = String.join(", ", names).getBytes(UTF_8).length;
        if (bytes > MAX_HOST_NAME_BYTES) {
            throw new ConfigurationException(
                    ConfigurationKey.HOST_NAME,
                    "host-name: %d names of %d bytes (expected: at most %d bytes; from %s)"
                            .formatted(
                                    names.size(),
                                    bytes,
                                    MAX_HOST_NAME_BYTES,
                                    origin(ConfigurationKey.HOST_NAME)));
        }
        return names;
    }

    private String defaultHostNames() {
        return Stream.concat(
                        facts.names().stream(), facts.addresses().stream().map(Addresses::unscoped))
                .collect(Collectors.joining(","));
    }

    /// Parses a key whose default is a constant, and does not depend on the host or on other keys.
    private <T> T value(ConfigurationKey key, Syntax<T> syntax) throws ConfigurationException {
        return value(key, key.byDefault(), syntax);
    }

    private <T> T value(ConfigurationKey key, String byDefault, Syntax<T> syntax)
            throws ConfigurationException {
        settings.put(key, sources.setting(key, byDefault));
        return sources.value(key, byDefault, syntax);
    }

    private Path directory(ConfigurationKey key, Path byDefault) throws ConfigurationException {
        Path directory = sources.value(key, byDefault.toString(), Syntax.DIRECTORY);
        record(key, directory.toString());
        return directory;
    }

    private Optional<Path> file(ConfigurationKey key) throws ConfigurationException {
        Optional<Path> file = sources.value(key, Syntax.NONE, Syntax.FILE).stream().findFirst();
        record(key, file.map(Path::toString).orElse(Syntax.NONE));
        return file;
    }

    private Optional<KeySource> key() throws ConfigurationException {
        Optional<KeySource> key = sources.key();
        String shown =
                key.map(it -> it.file().map(Path::toString).orElse(Secrets.NOT_SHOWN))
                        .orElse(Syntax.NONE);
        record(ConfigurationKey.KEY_FILE, shown);
        return key;
    }

    /// Records the value that `config show` prints for a key. A path must be absolute, because that
    /// command may run in another directory.
    private void record(ConfigurationKey key, String shown) {
        settings.put(key, new Setting(key.key(), shown, origin(key)));
    }

    private String origin(ConfigurationKey key) {
        return sources.setting(key, "").origin();
    }
}
