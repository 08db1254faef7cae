package io.epmesh.names;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/// An immutable entry of the published snapshot: a name and its node.
///
/// @param hostIs how the host part is known
/// @param address where the node is reached: an address literal, or a host name if no address is
///   known; never empty
/// @param port distribution port, 0..65535; 0 takes no connections
/// @param state whether its owner is alive
/// @param peer id of the peer that owns it, as in [PeerEntry#id()]; empty for mappings
/// @param creation from the node itself or from its peer, 0..2^32-1; empty if unknown (mappings,
///   static ports)
/// @param since when it appeared, by the clock of its owner or writer
/// @param protocol what a client needs to connect
/// @param standing its place among entries of the same full name
/// @param mayAsk whether peers and checks may connect to the node to ask who it is: it is not known
///   to be other than the BEAM, and `ask-nodes` is not off on its host
/// @param localAddress where the nodes of its own host reach it, if not at `address`
/// @param hasExplicitHost whether it is a mapping that was given another host than the one in the
///   node's name
public record NodeEntry(
        FullName node,
        HostIs hostIs,
        String address,
        int port,
        Type type,
        Source source,
        State state,
        Optional<String> peer,
        OptionalLong creation,
        Instant since,
        Protocol protocol,
        Standing standing,
        boolean mayAsk,
        Optional<String> localAddress,
        boolean hasExplicitHost) {

    public NodeEntry {
        Ranges.check("port", port, 0, 0xffff);
        creation.ifPresent(value -> Ranges.check("creation", value, 0, 0xffff_ffffL));
        if (address.isEmpty()) {
            throw new IllegalArgumentException("address: '' (expected: an address or host name)");
        }
    }

    /// Creates an entry that may be asked unless its type is hidden.
    public NodeEntry(
            FullName node,
            HostIs hostIs,
            String address,
            int port,
            Type type,
            Source source,
            State state,
            Optional<String> peer,
            OptionalLong creation,
            Instant since,
            Protocol protocol,
            Standing standing) {
        this(
                node,
                hostIs,
                address,
                port,
                type,
                source,
                state,
                peer,
                creation,
                since,
                protocol,
                standing,
                type == Type.NORMAL,
                Optional.empty(),
                false);
    }

    /// {@return this entry with another standing}
    public NodeEntry as(Standing other) {
        return standing == other
                ? this
                : new NodeEntry(
                        node,
                        hostIs,
                        address,
                        port,
                        type,
                        source,
                        state,
                        peer,
                        creation,
                        since,
                        protocol,
                        other,
                        mayAsk,
                        localAddress,
                        hasExplicitHost);
    }

    /// {@return this entry for another kind of node}
    public NodeEntry withKind(Type otherType, boolean otherMayAsk) {
        return new NodeEntry(
                node,
                hostIs,
                address,
                port,
                otherType,
                source,
                state,
                peer,
                creation,
                since,
                protocol,
                standing,
                otherMayAsk,
                localAddress,
                hasExplicitHost);
    }

    /// {@return this entry, but a mapping without its time} Each repetition of a write renews that.
    public NodeEntry forComparison() {
        return source != Source.MAPPING
                ? this
                : new NodeEntry(
                        node,
                        hostIs,
                        address,
                        port,
                        type,
                        source,
                        state,
                        peer,
                        creation,
                        Instant.EPOCH,
                        protocol,
                        standing,
                        mayAsk,
                        localAddress,
                        hasExplicitHost);
    }

    /// {@return whether another entry of the same full name exists}
    public boolean conflicting() {
        return standing != Standing.SOLE;
    }

    /// {@return whether lookups of the full name return this entry}
    public boolean winner() {
        return standing != Standing.LOSER;
    }

    /// How the host part of a name is known.
    public enum HostIs {
        /// Given by the node itself, or by a mapping.
        VERIFIED,
        /// Taken from the peer's `host-name`.
        ASSUMED
    }

    /// EPMD's node type.
    public enum Type {
        /// The BEAM, also with `-hidden`: `M`.
        NORMAL,
        /// A node that is not the BEAM, such as a C node: `H`.
        HIDDEN
    }

    /// Where an entry comes from.
    public enum Source {
        /// A node that holds its connection to the owner.
        LIVE,
        /// A node that registered before its peer started and was proved to be the same.
        ADOPTED,
        /// Added by a person or program.
        MAPPING,
        /// The `static-port` rule.
        STATIC
    }

    /// Whether the owner of an entry is alive.
    public enum State {
        /// The owner is alive.
        UP,
        /// The owner is dead. Lookups still return the entry, which is being verified.
        ORPHANED
    }

    /// An entry's rank among those with its full name.
    public enum Standing {
        /// The only one.
        SOLE,
        /// It wins on every peer that knows the same entries.
        WINNER,
        /// Another one wins.
        LOSER
    }

    /// EPMD's fields beyond name, port and type.
    ///
    /// @param highestVersion highest distribution version the node speaks, 0..65535
    /// @param lowestVersion lowest distribution version the node speaks, 0..65535
    /// @param protocol EPMD's protocol field, 0 for TCP/IPv4, 0..255
    public record Protocol(int highestVersion, int lowestVersion, int protocol) {
        /// What nodes of OTP 25 and newer register: version 6 only, TCP.
        public static final Protocol MODERN = new Protocol(6, 6, 0);

        /// Reported for nodes that nobody registered: versions 5 to 6, TCP.
        public static final Protocol UNREGISTERED = new Protocol(6, 5, 0);

        public Protocol {
            Ranges.check("highestVersion", highestVersion, 0, 0xffff);
            Ranges.check("lowestVersion", lowestVersion, 0, 0xffff);
            Ranges.check("protocol", protocol, 0, 0xff);
        }
    }
}
