package io.epmesh.names;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// One peer, as this peer knows it.
///
/// @param id 32 lower-case hexadecimal digits
/// @param hosts host parts of its nodes, canonical one first; empty until it has described itself
/// @param state whether it is alive
/// @param advertise addresses where its nodes are reached, one per family
/// @param epmdPort its EPMD port, 0..65535, 0 until it has described itself
/// @param gossipAddress its gossip `address:port`; empty until it has described itself
/// @param version its software version; empty until it has described itself
/// @param incarnation rises at each start
/// @param names number of its registrations
/// @param lastHeard time since it was last heard or reported, which may be long for a peer that is
///   no neighbour; zero for itself; empty: not heard in this run
/// @param self whether it is the peer that answers
/// @param relayPort of its relay, on the host of `gossipAddress`; 0: it has none, or the peer that
///   answers is too old to say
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
        int relayPort) {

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
    }

    /// A peer without a relay.
    public PeerEntry(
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
            boolean self) {
        this(
                id,
                hosts,
                state,
                advertise,
                epmdPort,
                gossipAddress,
                version,
                incarnation,
                names,
                lastHeard,
                self,
                0);
    }

    private static boolean isHexDigit(int c) {
        return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
    }

    /// Whether a peer is alive.
    public enum State {
        /// It is alive, or only suspect.
        UP,
        /// It was declared dead. Crash, stop and partition look alike.
        ORPHANED,
        /// It left or was forgotten.
        LEFT,
        /// It publishes more than a peer may, and is ignored until it publishes less.
        QUARANTINED
    }
}
