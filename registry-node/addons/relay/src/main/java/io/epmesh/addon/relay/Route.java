package io.epmesh.addon.relay;

import io.epmesh.addon.relay.proxy.Target;
import io.epmesh.core.lookup.Resolution;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.names.FullName;

/// Where a lookup leads at a peer that has the relay.
sealed interface Route {
    Route UNKNOWN = new Plain(new Resolution.Unknown());

    record Plain(Resolution resolution) implements Route {}

    /// The client connects to a listener of this peer's relay, which the caller opens.
    ///
    /// @param node the target's name in cables and cuts
    /// @param place where the relay reaches the target
    /// @param info the EPMD answer, once its port is replaced by the listener's
    record ViaRelay(FullName node, Target place, PortInfo info) implements Route {}
}
