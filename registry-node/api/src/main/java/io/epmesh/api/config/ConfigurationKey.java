package io.epmesh.api.config;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// All configuration keys. `start --help` and `docs/reference/configuration.md` are made from them.
public enum ConfigurationKey {
    EPMD_PORT("PORT", "4369", "port at which the peer answers as epmd; 0 takes any free one"),
    EPMD_ADDRESS(
            "LIST",
            "all",
            "addresses of the EPMD port besides loopback; a peer that has replaced an epmd keeps that one's"),
    EPMD_ALLOW(
            "LIST",
            "any",
            "hosts that may look up names: any, or local, peers, mapped, addresses, networks"),
    MESH_READ_ALLOW(
            "LIST",
            "peers,mapped",
            "hosts that may also read the whole mesh; values as for epmd-allow"),
    REGISTER_ALLOW(
            "LIST",
            "local",
            "addresses and networks from which nodes may register, such as those of containers"),
    REMOTE_ACCESS("BOOLEAN", "true", "connect clients of a forwarded port (EPMESH_VIA) to nodes"),
    PACKET_TIMEOUT("TIME", "60s", "how long an unfinished EPMD request may take, 1s to 1h"),
    REPLY_DELAY(
            "TIME", "none", "delay of each EPMD connection, 1s to 1h, to simulate a busy server"),
    RELAXED_COMMAND_CHECK(
            "BOOLEAN", "false", "allow epmd -stop, and epmd -kill while nodes are registered"),
    STOP_ON_KILL("BOOLEAN", "true", "end the peer on epmd -kill, like epmd"),
    ASK_NODES(
            "BOOLEAN", "true", "let peers connect to this host's Erlang nodes, to ask their names"),
    TAKEOVER(
            "BOOLEAN",
            "only on a port that it has served before",
            "replace an epmd that has the port, and keep its names"),
    HOST_NAME(
            "LIST",
            "the host's short name, full name and addresses",
            "names that this host's nodes have after the @, the main one first"),
    ADVERTISE(
            "LIST",
            "the gossip address",
            "address, interface or network at which other hosts reach this host's nodes; one each for IPv4 and IPv6"),
    MESH_NAME("NAME", "epmesh", "name of the mesh; peers with different names never meet"),
    PORT_BASE(
            "PORT",
            "4370, or 14370 if nodes use those ports at the first start",
            "first of the four ports for gossip, HTTP, relay and DNS"),
    GOSSIP_ADDRESS(
            "ADDRESS",
            "loopback without a key, otherwise the one that leads to the other peers",
            "address, interface or network for gossip between peers"),
    GOSSIP_PORT(
            "PORT",
            "4370, by port-base",
            "TCP port for gossip, which must be open between the hosts"),
    GOSSIP_ADVERTISE(
            "ADDRESS[:PORT]",
            "the gossip address",
            "where other peers reach this one, behind NAT or in containers"),
    GOSSIP_STACK(
            "NAME",
            "default",
            "JGroups stack for gossip, of the same kind on all peers: default, tcp, udp, tunnel, or a file"),
    GOSSIP_PLUGINS("DIRECTORY", "none", "jars with JGroups plug-ins for gossip-stack"),
    JOIN(
            "LIST",
            "none",
            "where to find other peers: HOST[:PORT], dns:NAME[:PORT], srv:NAME, file:/DIRECTORY, jdbc:URL or multicast[:PORT]"),
    JOIN_PASSWORD_FILE("FILE", "none", "file with the password for a database in join"),
    KEY_FILE(
            "FILE",
            "none",
            "the mesh's shared key, made by 'epmesh keys new'; other hosts cannot join a peer without one"),
    NODE_TLS(
            "BOOLEAN", "false", "keep a certificate for this host's nodes; see 'epmesh env --tls'"),
    INSECURE_GOSSIP(
            "BOOLEAN",
            "false",
            "gossip without a key, so that anybody who reaches the port can change the mesh"),
    LEAVE_ON_STOP("BOOLEAN", "false", "leave the mesh on SIGTERM, for hosts that never come back"),
    OPERATOR_FILE(
            "FILE",
            "none",
            "file with the token that changes of the mesh need; without one, the peer writes its own to data-dir"),
    DATA_DIR(
            "DIRECTORY",
            "/var/lib/epmesh for root, otherwise ~/.local/state/epmesh",
            "this peer's identity, registrations and mappings; each peer needs its own"),
    HTTP(
            "ADDRESS:PORT",
            "127.0.0.1:4371, by port-base",
            "dashboard and HTTP API, or off; other hosts can only read"),
    METRICS("ADDRESS:PORT", "off", "address of metrics and health checks for other hosts"),
    DNS(
            "ADDRESS:PORT",
            "127.0.0.1:4373, by port-base",
            "loopback address of the name server for nodes; off also empties the hosts file of 'epmesh env'"),
    STATIC_PORT(
            "RULES",
            "none",
            "port of nodes that are neither registered nor mapped: PORT, or GLOB=PORT,… of which the first match counts"),
    RELAY(
            "MODE",
            "off",
            "which connections pass through this peer: off; module, those that its nodes open with the Erlang client; or all, also those that callers without the client open to its nodes"),
    MESH_HOST(
            "SHORT[,DOTTED]",
            "none",
            "made-up host part, as in x@mesh, for nodes that are found on any host"),
    RELAY_PORT("PORT", "4372, by port-base", "port for connections between relays"),
    CABLE_PORTS(
            "FIRST-LAST",
            "any",
            "ports where other hosts reach this host's nodes with relay = all, one for each node"),
    LOG_LEVEL("LEVEL", "info", "log level: error, warning, info, debug or trace"),
    LOG_FILE("FILE", "none", "log to this file instead of standard error; it is rotated at 8 MiB"),
    LOG_FORMAT("FORMAT", "text", "log format: text or json");

    private final String label;
    private final String byDefault;
    private final String meaning;

    /// The sections of the usage text, in order.
    public enum Group {
        MESH("Joining a mesh"),
        ADDRESSES("Names and addresses of this host"),
        EPMD("The EPMD port"),
        ACCESS("Who may use the EPMD port"),
        RELAY("The relay"),
        MONITORING("Dashboard, metrics and log"),
        PEER("This peer");

        private final String title;

        Group(String title) {
            this.title = title;
        }

        public String title() {
            return title;
        }
    }

    ConfigurationKey(String label, String byDefault, String meaning) {
        this.label = label;
        this.byDefault = byDefault;
        this.meaning = meaning;
    }

    /// {@return the key as in files and, after `--`, in flags}
    public String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String variable() {
        return "EPMESH_" + name();
    }

    /// {@return a second variable, used if [#variable()] is not set}
    public Optional<String> alias() {
        return switch (this) {
            case EPMD_PORT, EPMD_ADDRESS -> Optional.of("ERL_" + name());
            case RELAXED_COMMAND_CHECK -> Optional.of("ERL_EPMD_" + name());
            case LOG_LEVEL -> Optional.of("EPMESH_LOG");
            default -> Optional.empty();
        };
    }

    /// {@return the default: a value, or a phrase if it depends on the host or on other keys}
    public String byDefault() {
        return byDefault;
    }

    /// {@return the value's placeholder in a usage text}
    public String label() {
        return label;
    }

    /// {@return one line for a usage text}
    public String meaning() {
        return meaning;
    }

    public Group group() {
        return switch (this) {
            case MESH_NAME,
                    GOSSIP_STACK,
                    GOSSIP_PLUGINS,
                    JOIN,
                    JOIN_PASSWORD_FILE,
                    KEY_FILE,
                    NODE_TLS,
                    INSECURE_GOSSIP,
                    LEAVE_ON_STOP ->
                    Group.MESH;
            case HOST_NAME,
                    ADVERTISE,
                    PORT_BASE,
                    GOSSIP_ADDRESS,
                    GOSSIP_PORT,
                    GOSSIP_ADVERTISE,
                    DNS ->
                    Group.ADDRESSES;
            case EPMD_PORT,
                    EPMD_ADDRESS,
                    PACKET_TIMEOUT,
                    REPLY_DELAY,
                    RELAXED_COMMAND_CHECK,
                    STOP_ON_KILL,
                    ASK_NODES,
                    TAKEOVER,
                    STATIC_PORT ->
                    Group.EPMD;
            case EPMD_ALLOW, MESH_READ_ALLOW, REGISTER_ALLOW, REMOTE_ACCESS -> Group.ACCESS;
            case RELAY, MESH_HOST, RELAY_PORT, CABLE_PORTS -> Group.RELAY;
            case HTTP, METRICS, LOG_LEVEL, LOG_FILE, LOG_FORMAT -> Group.MONITORING;
            case OPERATOR_FILE, DATA_DIR -> Group.PEER;
        };
    }

    /// Finds a key by the name that [#key()] returns.
    public static Optional<ConfigurationKey> of(String key) {
        return Stream.of(values()).filter(k -> k.key().equals(key)).findAny();
    }
}
