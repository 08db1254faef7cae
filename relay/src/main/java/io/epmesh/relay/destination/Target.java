package io.epmesh.relay.destination;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Where the target of a route is. Immutable.
public sealed interface Target {
    /// This relay dials the target.
    ///
    /// @param addresses resolved, at least one; where the node's distribution port may be, tried in
    ///   this order
    /// @param streams empty if the node accepts none
    /// @param later finds the place again; present while the node is expected to register, which
    ///   may give it a stream port. It must return at once
    record Direct(
            List<InetSocketAddress> addresses,
            Optional<StreamPort> streams,
            Optional<Supplier<Direct>> later)
            implements Target {
        /// The place of a node that has registered, or will not.
        public Direct(List<InetSocketAddress> addresses, Optional<StreamPort> streams) {
            this(addresses, streams, Optional.empty());
        }

        /// The place of a node that accepts no streams.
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
    /// @param tunnel resolved address of that relay's tunnel port
    record Tunnelled(InetSocketAddress tunnel) implements Target {}
}
