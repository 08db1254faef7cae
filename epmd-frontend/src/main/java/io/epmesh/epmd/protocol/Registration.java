package io.epmesh.epmd.protocol;

import java.net.InetAddress;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/// A registered node.
///
/// @param id identifies the node within this server process; it stays the same when the node
///   registers again
/// @param name the short name, or the full name if a node of another host already had the short
///   name; see `Registrar.nameFor`
/// @param info port, type, versions and Extra, as the node sent them
/// @param creation Creation as sent to the node: 4..2³²−1, or 1..3 if HighestVersion is below 6
/// @param since when the node first registered, by the wall clock
/// @param source the address from which the node registered
/// @param host the host part of the node's full name, if known
/// @param ownCreation the creation that a running node already had when it registered again, and
///   keeps using
/// @param takesStreams whether the node can resume its relayed connections after a restart of the
///   peer
public record Registration(
        long id,
        NodeName name,
        PortInfo info,
        long creation,
        Instant since,
        InetAddress source,
        Optional<String> host,
        OptionalLong ownCreation,
        boolean takesStreams) {
    /// A registration by EPMD's own request, which has no host part.
    ///
    /// @param id unique during one run of this server, rising from 1
    /// @param name the short name
    /// @param info port, type, versions and Extra, as the node sent them
    /// @param creation Creation as sent to the node
    /// @param since when it was accepted, by the wall clock
    /// @param source the address from which the node registered
    public Registration(
            long id,
            NodeName name,
            PortInfo info,
            long creation,
            Instant since,
            InetAddress source) {
        this(
                id,
                name,
                info,
                creation,
                since,
                source,
                Optional.empty(),
                OptionalLong.empty(),
                false);
    }

    /// @throws IllegalArgumentException if the creation is not an unsigned 32-bit number
    public Registration {
        Unsigned.u32("Creation", creation);
    }

    /// A copy of this registration with another id and registration time.
    public Registration asNode(long newId, Instant newSince) {
        return new Registration(
                newId, name, info, creation, newSince, source, host, ownCreation, takesStreams);
    }
}
