package io.epmesh.names;

import io.epmesh.base.network.Addresses;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// One row in the list of peers, as seen by the peer that produces the list.
///
/// @param id 32 lower-case hexadecimal digits
/// @param hosts host parts of the peer's nodes, canonical one first; empty until its metadata
///   arrives
/// @param state whether the peer is alive
/// @param advertise addresses where its nodes are reached, one per family
/// @param epmdPort its EPMD port, 0..65535; 0 until its metadata arrives
/// @param gossipAddress its gossip `address:port`; empty until its metadata arrives
/// @param version its software version; empty until its metadata arrives
/// @param incarnation increases each time the peer starts
/// @param names number of its registrations
/// @param lastHeard time since the last direct or indirect sign of life, which may be long if the
///   peer is not a gossip neighbour. For an orphaned peer, at most the time since it went down.
///   Zero for the listing peer; empty if there was none since the listing peer started
/// @param self whether this row describes the listing peer
/// @param relayPort its relay's port, on the host of `gossipAddress`; 0 if it has no relay
/// @param otherAddresses see [PeerDescription#alternativeAddresses]
/// @param keys see [PeerDescription#keys]
public record PeerEntry(
        String id,
        List<String> hosts,
        State state,
        List<String> advertise,
        int epmdPort,
        String gossipAddress,
        String version,
        long incarnation,
        int names,
        Optional<Duration> lastHeard,
        boolean self,
        int relayPort,
        List<String> otherAddresses,
        List<String> keys) {

    public PeerEntry {
        if (id.length() != 32 || !id.chars().allMatch(PeerEntry::isHexDigit)) {
            throw new IllegalArgumentException(
                    "peer id: '%s' (expected: 32 lower-case hexadecimal digits)".formatted(id));
        }
        Ranges.check("epmdPort", epmdPort, 0, 0xffff);
        Ranges.check("relayPort", relayPort, 0, 0xffff);
        Ranges.check("names", names, 0, Integer.MAX_VALUE);
        hosts = List.copyOf(hosts);
        advertise = List.copyOf(advertise);
        otherAddresses = List.copyOf(otherAddresses);
        keys = List.copyOf(keys);
    }

    private static boolean isHexDigit(int c) {
        return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
    }

    /// Whether a peer is alive.
    public enum State {
        /// The peer is alive, or is suspected but not yet declared dead.
        UP,
        /// The peer was declared dead. It may have crashed, stopped, or been cut off by a
        /// partition.
        ORPHANED,
        /// The peer left the mesh, or was removed from it.
        LEFT,
        /// The peer's published data exceeds the limits, and is ignored until it is within them
        /// again.
        QUARANTINED
    }

    /// {@return its first host name, or its id while that is not known}
    public String name() {
        return hosts.isEmpty() ? id : hosts.getFirst();
    }

    /// {@return whether it announces an address, as its own or as a host name}
    public boolean announces(String address) {
        return Stream.concat(advertise.stream(), hosts.stream())
                .map(Addresses::parseRemote)
                .anyMatch(Addresses.parseRemote(address)::equals);
    }
}
