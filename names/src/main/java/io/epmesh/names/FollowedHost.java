package io.epmesh.names;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.gossip.PeerId;
import java.util.Optional;

/// The host whose address a mapping follows. The id survives a renaming and tells namesakes apart.
/// The name survives the loss of a data directory.
///
/// ```
/// | name | has peer 8 | peer 128, if so | has loopback 8 | loopback, if so |
/// | has second 8 | second, if so |
/// ```
///
/// @param peer empty if the host had none when the mapping was added
/// @param loopback what the given name resolved to on that host, if that was loopback. It applies
///   there alone, so that a tunnel keeps working
/// @param second what the given name resolved to, if that was an address of the host that its peer
///   does not advertise. It applies while the host has it
public record FollowedHost(
        String name, Optional<PeerId> peer, Optional<String> loopback, Optional<String> second) {
    public FollowedHost {
        if (name.isEmpty()
                || loopback.filter(String::isEmpty).isPresent()
                || second.filter(String::isEmpty).isPresent()) {
            throw new IllegalArgumentException(
                    "followed host: '%s' at %s (expected: no empty text)"
                            .formatted(name, loopback.or(() -> second)));
        }
    }

    /// Follows a host without a second address.
    public FollowedHost(String name, Optional<PeerId> peer, Optional<String> loopback) {
        this(name, peer, loopback, Optional.empty());
    }

    void write(FieldWriter out) {
        out.string(name)
                .optional(peer, FieldWriter::put)
                .optional(loopback, FieldWriter::string)
                .optional(second, FieldWriter::string);
    }

    static FollowedHost read(FieldReader in) {
        return new FollowedHost(
                in.string("followed host"),
                in.optional("followed peer", PeerId::read),
                in.optional("loopback", it -> it.string("loopback")),
                in.optional("second address", it -> it.string("second address")));
    }
}
