package io.epmesh.relay;

/// Decides how cables are treated. Called on the relay's thread, so it must return at once. It must
/// be a pure function of its arguments, and accept unknown names.
@FunctionalInterface
public interface Policy {
    /// The treatment of all cables from one node to another.
    ///
    /// @param source name of the node that opened the connection, from its route or handshake
    /// @param target name of the node at the other end
    Treatment between(String source, String target, Span span);

    /// How much of a connection between two nodes one relay carries.
    enum Span {
        /// Both nodes are connected to this relay.
        WHOLE,
        /// A tunnel leads on. The other relay has a cable with the same two names.
        HALF
    }
}
