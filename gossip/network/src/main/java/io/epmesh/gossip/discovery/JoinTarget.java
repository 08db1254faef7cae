package io.epmesh.gossip.discovery;

import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;

/// Where a peer looks for others of its mesh, at its start and later.
public sealed interface JoinTarget {
    /// The target's name in the log and in `doctor`.
    default String label() {
        return switch (this) {
            case Peer peer -> peer.host();
            case DnsName dns -> dns.name();
            case Service service -> "srv:" + service.name();
            case Directory directory -> "file:" + directory.path();
            case Database database -> database.url().replaceFirst("[?].*", "");
            case Multicast _ -> "multicast";
        };
    }

    /// A second port at which the target's hosts are tried.
    default OptionalInt otherPort() {
        return OptionalInt.empty();
    }

    /// One host.
    ///
    /// @param host name or address literal
    /// @param port gossip port, 1..65535, or 0 for [the default][Seeds#setDefaultPort]
    /// @param otherPort where its peer listens if it has another port base
    record Peer(String host, int port, OptionalInt otherPort) implements JoinTarget {}

    /// All addresses of a DNS name, resolved again each time.
    ///
    /// @param port gossip port of all of them, 1..65535, or 0 as for a [Peer]
    /// @param otherPort where those with another port base listen
    record DnsName(String name, int port, OptionalInt otherPort) implements JoinTarget {}

    /// The hosts and ports of a name's SRV records.
    ///
    /// @param name a full DNS name
    record Service(String name) implements JoinTarget {}

    /// The peers that list themselves in a shared directory.
    ///
    /// @param path absolute
    record Directory(Path path) implements JoinTarget {}

    /// The peers that list themselves in a PostgreSQL database.
    ///
    /// @param url for JDBC, without a password
    /// @param passwordFile has the password in its first line
    record Database(String url, Optional<Path> passwordFile) implements JoinTarget {}

    /// The peers of this host's network, found by UDP multicast.
    ///
    /// @param port UDP port of the beacons, 1..65535
    record Multicast(int port) implements JoinTarget {}
}
