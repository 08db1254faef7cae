package io.epmesh.names;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.gossip.PeerId;
import java.util.Optional;

/// Identifies the host whose current address a mapping tracks ("follows"). Both the peer id and the
/// host name are stored: the id survives renaming the host and distinguishes hosts with the same
/// name, while the name survives the loss of the peer's data directory.
///
/// ```
/// | name | has peer 8 | peer 128, if so | has loopback 8 | loopback, if so |
/// | has kept 8 | kept, if so |
/// ```
///
/// @param peer the id of the host's peer; empty if the host ran no peer when the mapping was added
/// @param loopback the loopback address, if any, that the user's host name resolved to on that
///   host. Only that host uses this address, so that a local tunnel keeps working
/// @param pinned a pinned address, used instead of the peer's advertised address for as long as the
///   host has it. Its JSON field is `second`
public record FollowedHost(
        String name, Optional<PeerId> peer, Optional<String> loopback, Optional<String> pinned) {
    public FollowedHost {
        if (name.isEmpty()
                || loopback.filter(String::isEmpty).isPresent()
                || pinned.filter(String::isEmpty).isPresent()) {
            throw new IllegalArgumentException(
                    "followed host: '%s' at %s (expected: no empty text)"
                            .formatted(name, loopback.or(() -> pinned)));
        }
    }

    /// Creates a value without a pinned address, so the mapping uses the host's advertised address.
    public FollowedHost(String name, Optional<PeerId> peer, Optional<String> loopback) {
        this(name, peer, loopback, Optional.empty());
    }

    /// Returns a copy with `address` pinned, or this object if an address is already pinned.
    FollowedHost pinning(String address) {
        return pinned.isPresent()
                ? this
                : new FollowedHost(name, peer, loopback, Optional.of(address));
    }

    void write(FieldWriter out) {
        out.string(name)
                .optional(peer, FieldWriter::put)
                .optional(loopback, FieldWriter::string)
                .optional(pinned, FieldWriter::string);
    }

    static FollowedHost read(FieldReader in) {
        return new FollowedHost(
                in.string("followed host"),
                in.optional("followed peer", PeerId::read),
                in.optional("loopback", it -> it.string("loopback")),
                in.optional("kept address", it -> it.string("kept address")));
    }
}
