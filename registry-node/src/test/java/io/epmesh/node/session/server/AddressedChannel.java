package io.epmesh.node.session.server;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/// A channel whose client has an address. Its clock stands still, so no turn runs out of time.
class AddressedChannel extends EmbeddedChannel {
    /// Read before the constructor sets it.
    private final @Nullable InetSocketAddress client;

    AddressedChannel(String address) {
        client = new InetSocketAddress(InetAddress.ofLiteral(address), 5);
        freezeTime();
    }

    @Override
    protected @Nullable SocketAddress remoteAddress0() {
        return isActive() ? client : null;
    }
}
