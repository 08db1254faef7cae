package io.epmesh.epmd.protocol;

import java.net.InetAddress;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/// A node's entry, as EPMD's requests show it.
///
/// @param id identifies the node during one run of this server, whoever holds its name
/// @param name the short name, or the full name of a namesake, see `Registrar.nameFor`
/// @param info port, type, versions and Extra, as the node sent them
/// @param creation Creation as sent to the node: 4..2³²−1, or 1..3 if HighestVersion is below 6
/// @param since when the node first registered, by the wall clock
/// @param source the address from which the node registered
/// @param host the host part of its full name, if known, see `RegistrationHolder.host`
/// @param ownCreation the one that the node had before and keeps, see `RegistrationHolder.creation`
/// @param takesStreams see `RegistrationHolder.takesStreams`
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

    /// The same entry for another life of its name.
    public Registration asNode(long newId, Instant newSince) {
        return new Registration(
                newId, name, info, creation, newSince, source, host, ownCreation, takesStreams);
    }
}
