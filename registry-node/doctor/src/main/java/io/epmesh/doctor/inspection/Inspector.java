package io.epmesh.doctor.inspection;

import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.rules.RuleEntry;
import io.epmesh.api.config.NodePorts;
import io.epmesh.api.report.Readiness;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.handshake.Cookie;
import io.epmesh.epmd.handshake.CookieResult;
import io.epmesh.epmd.handshake.HandshakeResult;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Scope;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The checks' access to the network and the system, which tests replace. Each call takes a few
/// seconds at most. Failure reasons are the system's messages, without the address. Requests to the
/// peer throw [QueryException] if they get no answer.
public interface Inspector extends EpmdResolution.Probes {

    /// How many mappings a check of the whole mesh reads.
    int NEWEST_MAPPINGS = 1_000;

    /// The EPMD port of the peer, which is the same on all hosts.
    int epmdPort();

    /// Identifies the program at a port of this host.
    PortOccupant atPort(int port);

    /// Asks the peer for a node.
    Optional<NodeEntry> lookup(String node);

    /// Asks the peer where a node with the Erlang client would connect to reach a node.
    Optional<InetSocketAddress> route(String node);

    /// Whether requests go to a peer in a container or on another host, instead of a local port.
    boolean hasRemotePeer();

    /// Whether requests go to the forwarded port of `EPMESH_VIA`.
    boolean isForwarded();

    /// Asks the peer whether it has joined.
    Readiness readiness();

    /// Asks a peer's name server for a host; empty if it does not know it.
    List<InetAddress> resolveAt(InetSocketAddress server, String host);

    /// The loopback alias that a host has for nodes with `epmesh env --forward`, if it has one.
    ///
    /// @param dataDir of this host's peer
    Optional<InetAddress> aliasOf(String host, Path dataDir);

    /// Asks the peer for the cuts in force.
    List<RuleEntry> rules();

    /// Asks the peer for the [#NEWEST_MAPPINGS], and those with a conflict.
    List<MappingEntry> mappings();

    /// Asks the peer for the mappings of one name.
    List<MappingEntry> mappings(FullName node);

    /// Whether an address belongs to this host.
    boolean isOwn(InetAddress address);

    /// Connects. Returns the system's message if that fails.
    Optional<String> connect(InetSocketAddress address);

    /// Like [#connect], but with an [io.epmesh.base.system.PortProbe], which a node does not
    /// notice.
    Optional<String> probePort(InetSocketAddress address);

    /// The program that listens on `port`, unless it also listens on `epmdPort`. Empty if there is
    /// none, or if the system does not show it.
    Optional<String> otherListener(int port, int epmdPort);

    /// The addresses that listen at a port of this host; none if the system does not say.
    List<InetAddress> bound(int port);

    /// Asks the peer for the cables of all relays.
    List<CableEntry> cables();

    /// Attempts a TLS handshake with a peer's gossip port, with the mesh key if one is given.
    KeyResult checkKey(InetSocketAddress gossip, Optional<Path> keyFile);

    /// Asks the peer for its names. Of the whole mesh, it may leave out the names that have only a
    /// mapping.
    List<NodeEntry> nodes(Scope scope);

    /// Asks the peer for the entries with one name part, on any host.
    List<NodeEntry> nodesNamed(String name);

    /// Detects whether a node uses TLS. The probe needs no certificate, and leaves no line in the
    /// node's log.
    Transport transport(InetSocketAddress node);

    /// Whether the node at a port of this host is known to run a release without `ssl`.
    boolean lacksSsl(int port);

    /// Asks an epmd for its names.
    EpmdResult.OfNames names(InetSocketAddress epmd);

    /// Starts a distribution handshake to learn a node's name.
    HandshakeResult identify(InetSocketAddress node);

    /// Completes a distribution handshake with a node that [#identify] has found there.
    CookieResult checkCookie(InetSocketAddress at, HandshakeResult.Identified node, Cookie cookie);

    /// Whether this command has the variables of `epmesh env --client`.
    boolean shellHasClient();

    /// Whether [#identify] has a certificate for nodes with TLS.
    boolean hasNodeCertificate();

    /// The names that this host's nodes were given with `-name`, as far as this user can see them.
    List<String> longNames();

    /// The port ranges of this host's nodes, as far as this user can see them.
    List<NodePorts> nodePorts();

    /// The EPMD port of a running peer that uses this data directory or this gossip port.
    Optional<Integer> portOfPeer(Path dataDir, int gossipPort);

    /// The Erlang nodes of this host that are in another network namespace.
    List<Namespaces.Node> nodesElsewhere();

    /// Whether the peer knows a node by that name, full or short, on any host.
    boolean isKnown(String name);

    /// The outcome of [#transport].
    enum Transport {
        TLS,
        CLEAR_TEXT,
        UNKNOWN
    }

    /// The outcome of [#checkKey].
    enum KeyResult {
        SAME,
        OTHER,
        /// The peer accepted the connection, then closed it or timed out: it has no key, or is too
        /// slow.
        SILENT,
        UNREACHABLE
    }
}
