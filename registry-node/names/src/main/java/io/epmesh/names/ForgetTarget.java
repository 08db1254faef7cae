package io.epmesh.names;

import java.util.List;

/// The peer that the argument of `forget` names.
public sealed interface ForgetTarget {
    /// The shortest prefix of an id that names a peer.
    int MIN_PREFIX = 4;

    record Found(PeerEntry peer) implements ForgetTarget {}

    /// The peer has left the mesh or was forgotten, so there is nothing to do.
    record Left() implements ForgetTarget {}

    record Refused(String reason) implements ForgetTarget {}

    /// Finds the peer among those of a listing.
    ///
    /// @param name an id, a unique prefix of an id, or a host name
    static ForgetTarget of(String name, List<PeerEntry> peers) {
        List<PeerEntry> named =
                peers.stream()
                        .filter(it ->
                                (name.length() >= MIN_PREFIX && it.id().startsWith(name))
                                        || it.hosts().contains(name))
                        .toList();
        List<PeerEntry> members =
                named.stream().filter(it -> it.state() != PeerEntry.State.LEFT).toList();
        List<String> ids = members.stream().map(PeerEntry::id).distinct().toList();
        if (named.isEmpty()) {
            return new Refused("peer '%s' is not known here".formatted(name));
        }
        if (members.isEmpty()) {
            return new Left();
        }
        if (ids.size() > 1) {
            return new Refused(
                    "peer '%s' is ambiguous, it matches %s. Give the full id".formatted(name, ids));
        }
        return members.getFirst().self()
                ? new Refused(
                        "peer '%s' is this one. To remove it from the mesh, run `epmesh leave`"
                                .formatted(name))
                : new Found(members.getFirst());
    }
}
