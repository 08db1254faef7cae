package io.epmesh.names;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/// The last answer of a peer's resolver for a host name of the mesh. A caller uses it if its own
/// resolver has no answer.
///
/// @param addresses absent if the resolver has never answered, and an empty list if it has denied
///   the name or refused the query. An address of a host with several networks stays until the name
///   resolves to another of its addresses, or the host loses it
/// @param isRequired whether a caller must not dial without an answer, because the peer's host is
///   in a second network with that host. A container cannot see that itself
public record ResolvedHost(Optional<List<InetAddress>> addresses, boolean isRequired) {
    public static final ResolvedHost UNKNOWN = new ResolvedHost(Optional.empty());

    /// An answer that no caller has to wait for.
    public ResolvedHost(Optional<List<InetAddress>> addresses) {
        this(addresses, false);
    }
}
