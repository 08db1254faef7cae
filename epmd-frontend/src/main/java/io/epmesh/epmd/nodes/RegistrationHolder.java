package io.epmesh.epmd.nodes;

import io.epmesh.epmd.protocol.Registration;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.OptionalLong;

/// The connection that claims a name, and then keeps it. Called on the event loop.
public interface RegistrationHolder {
    /// The name was granted to this holder.
    ///
    /// @param registration belongs to this holder from now on
    void granted(Registration registration);

    /// The name was refused.
    void refused(Refusal reason);

    /// The registration must end, because of a STOP_REQ, or because its connection is stale.
    void stopped();

    /// The two ends of an accepted connection.
    ///
    /// @param client the other end
    /// @param server this end
    record Connection(InetSocketAddress client, InetSocketAddress server) {
        /// {@return empty unless these are the ends of a TCP connection}
        public static Optional<Connection> of(SocketAddress remote, SocketAddress local) {
            return remote instanceof InetSocketAddress client
                            && local instanceof InetSocketAddress server
                    ? Optional.of(new Connection(client, server))
                    : Optional.empty();
        }
    }

    /// The connection that holds the registration.
    ///
    /// @return empty if there is none
    default Optional<Connection> connection() {
        return Optional.empty();
    }

    /// Whether the client has closed the connection, even if that has not been read yet.
    ///
    /// @return false also if that cannot be known
    default boolean hasHungUp() {
        return false;
    }

    /// {@return the secret with which another connection can continue this registration, if any}
    default Optional<String> secret() {
        return Optional.empty();
    }

    /// The host part of the node's full name, if known. EPMD's request does not have it.
    ///
    /// @return the part after the `@`
    default Optional<String> host() {
        return Optional.empty();
    }

    /// {@return the secret of the registration that this holder wants to continue, if any}
    default Optional<String> resume() {
        return Optional.empty();
    }

    /// {@return whether the node can resume its relayed connections after a restart of the peer}
    default boolean takesStreams() {
        return false;
    }

    /// The existing creation of a running node that registers again. EPMD's own request has no such
    /// field. This server did not assign the value, so it does not affect the creation counters.
    ///
    /// @return 1..2³²−1; empty if the node will use the creation that the server assigns
    default OptionalLong creation() {
        return OptionalLong.empty();
    }
}
