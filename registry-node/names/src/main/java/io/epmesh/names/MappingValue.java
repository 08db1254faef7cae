package io.epmesh.names;

import java.util.Optional;

/// What a user says about a mapping. A request, the stored mapping and its entry in a listing all
/// hold this value, so a new field passes through them unchanged.
///
/// @param host name or address where the node listens; if empty, the host part of the node's name
/// @param port distribution port, which the holders require to be in 1..65535
/// @param override whether other hosts prefer the mapping to the node's own registration
/// @param member whether the node is a member without a peer, so that its address may read the mesh
public record MappingValue(Optional<String> host, int port, boolean override, boolean member) {
    /// A type that holds a value, with shortcuts to its fields.
    public interface Holder {
        MappingValue value();

        default Optional<String> host() {
            return value().host();
        }

        default int port() {
            return value().port();
        }

        default boolean override() {
            return value().override();
        }

        default boolean member() {
            return value().member();
        }
    }
}
