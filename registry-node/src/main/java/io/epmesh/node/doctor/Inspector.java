package io.epmesh.node.doctor;

import io.epmesh.epmd.EpmdResult;
import io.epmesh.node.cuts.CutEntry;
import io.epmesh.node.handshake.HandshakeResult;
import io.epmesh.node.mesh.Readiness;
import io.epmesh.node.naming.NodeEntry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// The questions of an examination to its surroundings. Each takes a few seconds at most. Reasons
/// are the system's messages, without the address.
interface Inspector {
    /// Asks what answers at a port of this host.
    PortOccupant atPort(int port);

    /// Asks the peer at a port of this host for a node.
    Optional<NodeEntry> lookup(int port, String node);

    /// Asks the peer at a port of this host whether it has joined; empty if it does not say.
    Optional<Readiness> readiness(int port);

    /// Resolves a host name or an address literal; empty if it is not known.
    List<InetAddress> resolve(String host);

    /// Asks a peer's name server for a host; empty if it does not know it, or does not answer.
    List<InetAddress> resolveAt(InetSocketAddress server, String host);

    /// Asks the peer at a port of this host for the cuts in force.
    List<CutEntry> cuts(int port);

    /// Whether an address is this host's.
    boolean isOwn(InetAddress address);

    /// Connects. Returns the system's message if that fails.
    Optional<String> connect(InetSocketAddress address);

    /// The program that listens at a port of this host, unless it is the one that has the peer's.
    /// Empty if there is none, or if the system does not say.
    Optional<String> otherListener(int port, int epmdPort);

    /// The addresses that listen at a port of this host; none if the system does not say.
    List<InetAddress> bound(int port);

    /// Asks the peer at a port of this host how many cables the relay of a host has.
    OptionalLong cables(int port, String host);

    /// Greets the gossip port of a peer with a key, or as a stranger without one.
    KeyResult checkKey(InetSocketAddress gossip, Optional<Path> keyFile);

    /// Why this host has no native TLS; empty if it has.
    Optional<String> withoutNativeTls();

    /// Asks an epmd for its names.
    EpmdResult.OfNames names(InetSocketAddress epmd);

    /// Asks an epmd for a node, by its short name.
    EpmdResult.OfLookup port(InetSocketAddress epmd, String name);

    /// Asks the program at a distribution port who it is.
    HandshakeResult identify(InetSocketAddress node);

    /// The Erlang nodes of this host that are in another network.
    List<Namespaces.Node> nodesElsewhere();

    /// Whether the peer at a port of this host knows a node by that name, full or short, on any
    /// host.
    boolean isKnown(int port, String name);

    /// How a peer reacted to a key.
    enum KeyResult {
        /// It has the same key.
        SAME,
        /// It has another key.
        OTHER,
        /// It accepts, then hangs up or stays silent: it has no key, or is too slow.
        SILENT,
        /// It cannot be reached.
        UNREACHABLE
    }
}
