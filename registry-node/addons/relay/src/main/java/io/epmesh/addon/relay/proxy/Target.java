package io.epmesh.addon.relay.proxy;

import io.epmesh.core.lookup.StreamPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// How a relay reaches the target node of a connection. Immutable.
public sealed interface Target {
    /// This relay connects to the target node itself.
    ///
    /// @param addresses resolved candidates for the node's distribution port, tried in order; at
    ///   least one
    /// @param streams the node's port for resumable connections; empty if it accepts none
    /// @param later repeats the lookup, and must not block. Present while the node is expected to
    ///   register soon, which may provide a port for `streams`
    record Direct(
            List<InetSocketAddress> addresses,
            Optional<StreamPort> streams,
            Optional<Supplier<Direct>> later)
            implements Target {
        /// On Linux, this address leads only to a node that listens on all addresses. Unlike the
        /// host's own addresses, it passes a firewall that admits only loopback.
        public static final InetAddress UNUSED_LOOPBACK = InetAddress.ofLiteral("127.255.255.254");

        /// Creates a target for a node that has no pending registration to wait for.
        public Direct(List<InetSocketAddress> addresses, Optional<StreamPort> streams) {
            this(addresses, streams, Optional.empty());
        }

        /// Creates a target for a node that accepts no resumable connections.
        public Direct(List<InetSocketAddress> addresses) {
            this(addresses, Optional.empty());
        }

        public Direct {
            addresses = List.copyOf(addresses);
            if (addresses.isEmpty()) {
                throw new IllegalArgumentException("addresses: none (expected: at least one)");
            }
        }
    }

    /// Another relay dials the target.
    ///
    /// @param trunk resolved address of that relay's trunk port
    record ViaTrunk(InetSocketAddress trunk) implements Target {}
}
