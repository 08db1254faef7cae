package io.epmesh.doctor.peers;

import io.epmesh.api.report.Status;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.HostPort;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.PeerEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reports the hosts that this host's peer has seen using a different mesh key. The peer knows them
/// even if `doctor` cannot read the key, and even if they never were in the mesh.
final class OtherKeys {
    static final String ADVICE =
            "copy one key file to all hosts; a running peer reads it within seconds";

    private OtherKeys() {}

    /// Whether `peer` is down and its host was seen using a different key.
    static boolean has(PeerEntry peer, Status status) {
        return peer.state() == PeerEntry.State.ORPHANED
                && host(peer).filter(status.network().otherKeys()::contains).isPresent();
    }

    /// Reports hosts outside the mesh that use a different key. This is only a note, because any
    /// host can connect with any key.
    static void reportStrangers(List<PeerEntry> peers, Status status, CheckResults results) {
        List<String> strangers = new ArrayList<>(status.network().otherKeys());
        peers.forEach(it -> host(it).ifPresent(strangers::remove));
        if (!strangers.isEmpty()) {
            results.note(
                    "key",
                    "a different key is in use at " + String.join(", ", strangers),
                    "if that host belongs to this mesh, " + ADVICE);
        }
    }

    private static Optional<String> host(PeerEntry peer) {
        return HostPort.parseAddress(peer.gossipAddress())
                .map(it -> Addresses.text(it.getAddress()));
    }
}
