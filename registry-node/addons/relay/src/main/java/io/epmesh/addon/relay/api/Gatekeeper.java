package io.epmesh.addon.relay.api;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletionStage;

/// Makes the access decisions that the relay cannot make from a connection's bytes alone, and is
/// notified when the relay rejects a cable (a relayed connection). Called on the relay's event
/// loop, so no method may block.
public interface Gatekeeper {
    /// Why a cable was reset.
    enum Refusal {
        /// The source did not open with a distribution handshake.
        SOURCE_IS_NO_NODE,
        /// The target did not answer the handshake as a node does.
        TARGET_IS_NO_NODE,
        /// [#allowsTls] said no.
        TLS_NOT_ALLOWED
    }

    /// One of the `RelayLimits` at which connections are reset.
    enum Limit {
        CABLES,
        MEMORY
    }

    /// Whether a client may connect to the listener of a `ListenerSpec`. If not, the connection is
    /// reset before anything is read.
    boolean admits(InetAddress client);

    /// Whether a TLS connection may be forwarded to a port. With TLS, the relay cannot verify from
    /// the handshake that an Erlang node listens there.
    ///
    /// @param address the address to which this relay has connected for `target`
    /// @return the decision, which may complete on any thread
    CompletionStage<Boolean> allowsTls(String target, InetSocketAddress address);

    /// A cable was reset because it may carry something other than Erlang's distribution.
    void refused(String source, String target, Refusal why);

    /// A connection is about to be reset because the relay has reached a limit.
    ///
    /// @param connection describes it, such as "the cable from a@h1 to b@h2"
    void exceeded(Limit limit, String connection);
}
