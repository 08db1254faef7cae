package io.epmesh.node.config;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// All configuration keys; `docs/configuration.md` explains them.
public enum ConfigurationKey {
    EPMD_PORT("PORT", "ERL_EPMD_PORT", "port of this peer's EPMD server"),
    EPMD_ADDRESS("LIST", "ERL_EPMD_ADDRESS", "addresses of the EPMD port besides loopback, or all"),
    EPMD_ALLOW(
            "LIST",
            null,
            "hosts that may look up names: any, or local, peers, addresses, networks"),
    MESH_READ_ALLOW(
            "LIST", null, "hosts that may also read the whole mesh; values as for epmd-allow"),
    REGISTER_ALLOW("LIST", null, "hosts that may register nodes: local, addresses, networks"),
    REMOTE_ACCESS("BOOLEAN", null, "connect clients of a forwarded port (EPMESH_VIA) to nodes"),
    PACKET_TIMEOUT("TIME", null, "how long an unfinished EPMD request may take, such as 60s"),
    REPLY_DELAY("TIME", null, "delay of each EPMD connection, to simulate a busy server, or none"),
    RELAXED_COMMAND_CHECK(
            "BOOLEAN",
            "ERL_EPMD_RELAXED_COMMAND_CHECK",
            "allow epmd -stop, and epmd -kill while nodes are registered"),
    STOP_ON_KILL("BOOLEAN", null, "end the peer on epmd -kill, like epmd"),
    ASK_NODES("BOOLEAN", null, "let peers connect to this host's Erlang nodes, to ask their names"),
    TAKEOVER("BOOLEAN", null, "replace an epmd that has the port, and keep its names"),
    HOST_NAME("LIST", null, "host parts of this host's node names, the main one first"),
    ADVERTISE(
            "LIST",
            null,
            "address, interface or network of this host's nodes; one each for IPv4 and IPv6"),
    MESH_NAME("NAME", null, "name of the mesh; peers with different names never meet"),
    PORT_BASE("PORT", null, "first of the four ports for gossip, HTTP, relay and DNS"),
    GOSSIP_ADDRESS("ADDRESS", null, "address, interface or network for gossip between peers"),
    GOSSIP_PORT("PORT", null, "port for gossip between peers"),
    GOSSIP_ADVERTISE(
            "ADDRESS[:PORT]",
            null,
            "where other peers reach this one, behind NAT or in containers"),
    GOSSIP_STACK("NAME", null, "JGroups stack for gossip: default, tcp, udp, tunnel, or a file"),
    GOSSIP_PLUGINS("DIRECTORY", null, "jars with JGroups plug-ins for gossip-stack"),
    JOIN("LIST", null, "peers to join: HOST[:PORT],…, dns:, srv:, file:, jdbc: or multicast"),
    JOIN_PASSWORD_FILE("FILE", null, "the password for a database in join"),
    KEY_FILE("FILE", null, "the mesh's shared key, made by 'epmesh keys new'"),
    NODE_TLS("BOOLEAN", null, "keep a certificate for this host's nodes; see 'epmesh env --tls'"),
    INSECURE_GOSSIP("BOOLEAN", null, "allow gossip in clear text beyond loopback"),
    LEAVE_ON_STOP("BOOLEAN", null, "leave the mesh on SIGTERM, for hosts that never come back"),
    OPERATOR_FILE(
            "FILE", null, "file with the operator token; none: any user of this host may write"),
    DATA_DIR("DIRECTORY", null, "identity, journal and registrations of this peer"),
    HTTP("ADDRESS:PORT", null, "dashboard and HTTP API, or off; other hosts can only read"),
    METRICS("ADDRESS:PORT", null, "address of metrics and health checks for other hosts, or off"),
    DNS("ADDRESS:PORT", null, "loopback address of the name server for nodes, or off"),
    STATIC_PORT("RULES", null, "port of unregistered nodes, PORT or GLOB=PORT,…"),
    RELAY("MODE", null, "connections to relay, which end with the peer: off, module or all"),
    MESH_HOST("SHORT[,DOTTED]", null, "host part of nodes that are found on any host"),
    RELAY_PORT("PORT", null, "port for connections between relays"),
    CABLE_PORTS(
            "FIRST-LAST", null, "ports where other hosts reach this host's nodes with relay = all"),
    LOG_LEVEL("LEVEL", "EPMESH_LOG", "log level: error, warning, info, debug or trace"),
    LOG_FILE("FILE", null, "log file, rotated at 8 MiB; none: standard error"),
    LOG_FORMAT("FORMAT", null, "log format: text or json");

    private final String label;
    private final Optional<String> alias;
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

    ConfigurationKey(String label, @Nullable String alias, String meaning) {
        this.label = label;
        this.alias = Optional.ofNullable(alias);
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
        return alias;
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
