package io.epmesh.gossip.stack;

import io.epmesh.gossip.discovery.MeshNetwork;
import io.epmesh.gossip.discovery.NetworkSettings;
import io.epmesh.gossip.jgroups.DefaultNetwork;
import io.epmesh.gossip.transport.MeshKey;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Chooses a peer's network.
public final class Networks {
    private Networks() {}

    /// A network that does nothing before it is started. The callbacks are those of
    /// [DefaultNetwork].
    ///
    /// @param stack empty for the default one
    public static MeshNetwork create(
            Optional<StackSettings> stack,
            NetworkSettings settings,
            BiConsumer<InetSocketAddress, InetSocketAddress> onBound,
            Consumer<MeshKey> onKey) {
        return stack.isEmpty()
                ? new DefaultNetwork(settings, onBound, onKey)
                : new JGroupsStackNetwork(stack.get(), settings, onBound, onKey);
    }
}
