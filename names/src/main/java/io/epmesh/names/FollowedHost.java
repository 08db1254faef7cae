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
/// | has kept 8 | kept, if so |
/// ```
///
/// @param peer empty if the host had none when the mapping was added
/// @param loopback what the given name resolved to on that host, if that was loopback. It applies
///   there alone, so that a tunnel keeps working
/// @param kept an address that applies while the host has it, whatever its peer advertises. JSON
///   calls it `second`
public record FollowedHost(
        String name, Optional<PeerId> peer, Optional<String> loopback, Optional<String> kept) {
    public FollowedHost {
        if (name.isEmpty()
                || loopback.filter(String::isEmpty).isPresent()
                || kept.filter(String::isEmpty).isPresent()) {
            throw new IllegalArgumentException(
                    "followed host: '%s' at %s (expected: no empty text)"
                            .formatted(name, loopback.or(() -> kept)));
        }
    }

    /// Follows the address that a host advertises.
    public FollowedHost(String name, Optional<PeerId> peer, Optional<String> loopback) {
        this(name, peer, loopback, Optional.empty());
    }

    /// A copy that keeps an address, unless it has one already.
    FollowedHost keeping(String address) {
        return kept.isPresent()
                ? this
                : new FollowedHost(name, peer, loopback, Optional.of(address));
    }

    void write(FieldWriter out) {
        out.string(name)
                .optional(peer, FieldWriter::put)
                .optional(loopback, FieldWriter::string)
                .optional(kept, FieldWriter::string);
    }

    static FollowedHost read(FieldReader in) {
        return new FollowedHost(
                in.string("followed host"),
                in.optional("followed peer", PeerId::read),
                in.optional("loopback", it -> it.string("loopback")),
                in.optional("kept address", it -> it.string("kept address")));
    }
}
