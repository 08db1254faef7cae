package io.epmesh.epmd.nodes;

import io.epmesh.epmd.protocol.EpmdRequest.Alive2;
import io.epmesh.epmd.protocol.Registration;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.OptionalLong;

/// What keeps a registration alive: a connection, or an adopted node's proofs of life. Called on
/// the event loop.
public interface RegistrationHolder {
    /// The name was granted to this owner.
    ///
    /// @param registration belongs to this owner from now on
    void granted(Registration registration);

    /// The name was refused.
    void refused(Refusal reason);

    /// The registration must end, because of a STOP_REQ.
    void stopped();

    /// The two ends of an accepted connection.
    ///
    /// @param client the other end
    /// @param server this end
    record Connection(InetSocketAddress client, InetSocketAddress server) {
        /// The ends of a channel.
        ///
        /// @param channel an accepted one
        /// @return empty if it is not a TCP connection
        public static Optional<Connection> of(Channel channel) {
            return channel.remoteAddress() instanceof InetSocketAddress client
                            && channel.localAddress() instanceof InetSocketAddress server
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

    /// The client has closed the connection, although no FIN arrived.
    default void ended() {}

    /// Another node claims the name, and waits. An open connection need not do anything: it is
    /// itself the proof of life.
    ///
    /// @param source where the claim comes from
    /// @param newcomer the owner that waits
    default void contested(Alive2 claim, InetAddress source, RegistrationHolder newcomer) {}

    /// The grace of a claim is over. An owner without a connection may put off its refusal.
    default void outwaited(Runnable refusal) {
        refusal.run();
    }

    /// The host part of the node's full name, if known. EPMD's request does not have it.
    ///
    /// @return the part after the `@`
    default Optional<String> host() {
        return Optional.empty();
    }

    /// {@return the secret of the registration that this owner wants to continue, if any}
    default Optional<String> resume() {
        return Optional.empty();
    }

    /// {@return whether the node can continue its connections after a restart of the peer}
    default boolean takesStreams() {
        return false;
    }

    /// The creation of a node that registers again and keeps it. EPMD's request does not have it.
    /// This server did not assign it, so it does not affect the creation counters.
    ///
    /// @return 1..2³²−1; empty if the node takes the one it is given
    default OptionalLong creation() {
        return OptionalLong.empty();
    }
}
