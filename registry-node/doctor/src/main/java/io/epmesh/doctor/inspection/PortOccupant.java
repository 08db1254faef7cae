package io.epmesh.doctor.inspection;

import io.epmesh.api.config.ReportedSettings;
import io.epmesh.api.config.Setting;
import io.epmesh.api.config.Syntax;
import io.epmesh.api.report.Status;
import io.epmesh.names.NaturalOrder;
import io.epmesh.names.PeerEntry;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/// What answers at an EPMD port of this host.
public sealed interface PortOccupant {
    /// The peers that the occupant knows; none unless it is a peer.
    default List<PeerEntry> peers() {
        return List.of();
    }

    /// The occupant's own entry, if it is a peer.
    default Optional<PeerEntry> self() {
        return peers().stream().filter(PeerEntry::self).findFirst();
    }

    /// A running peer. `peers` includes the peer itself, and is sorted for display.
    record Peer(List<Setting> settings, List<PeerEntry> peers, Status status)
            implements PortOccupant {
        public Peer {
            settings = List.copyOf(settings);
            peers = NaturalOrder.peers(peers);
        }

        /// The address of the peer's DNS server; empty if it has none.
        public Optional<InetSocketAddress> dns() {
            return Syntax.LOOPBACK_PORT
                    .reader()
                    .apply(value("dns"))
                    .flatMap(it -> it.stream().findFirst());
        }

        /// The value of a key. Every peer sends all keys.
        public String value(String key) {
            return new ReportedSettings(settings).value(key);
        }
    }

    /// An epmd that is not a peer: the C program, or another one.
    ///
    /// @param builtInto the program that has the port, if it is known to be neither epmd nor
    ///   systemd
    record Epmd(int names, Optional<String> builtInto) implements PortOccupant {}

    /// A program that answers EPMD requests, but with which a mesh-protocol session failed. It may
    /// be an overloaded peer.
    ///
    /// @param reason why the session failed, a sentence
    record Unidentified(String reason) implements PortOccupant {}

    /// A program that does not speak EPMD.
    record OtherProgram() implements PortOccupant {}

    /// The connection failed, with the system's message as the reason.
    record Nothing(String reason) implements PortOccupant {}
}
