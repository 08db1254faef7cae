package io.epmesh.names;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/// What a peer's host knows about a host name of the mesh, without asking a name server.
///
/// @param addresses from the system's resolver, or otherwise from the peer's hosts file. Absent if
///   the name has not been looked up yet, and an empty list if that has found nothing
/// @param resolver tells a client without `addresses` how long its own lookup is worth waiting for
public record ResolvedHost(Optional<List<InetAddress>> addresses, Resolver resolver) {
    public static final ResolvedHost UNKNOWN = new ResolvedHost(Optional.empty(), Resolver.UNTRIED);

    /// How the system's resolver has answered the peer's lookups of other names.
    public enum Resolver {
        UNTRIED,
        ANSWERS,
        FAILS
    }
}
