package io.epmesh.core.session;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/// An embedded channel with a remote address. Its clock is frozen, so the time slice of a
/// [SendScheduler] never expires.
class AddressedChannel extends EmbeddedChannel {
    /// Nullable because the superclass constructor reads it before it is set.
    private final @Nullable InetSocketAddress client;

    AddressedChannel(String address) {
        client = new InetSocketAddress(InetAddress.ofLiteral(address), 5);
        freezeTime();
    }

    @Override
    protected @Nullable SocketAddress localAddress0() {
        return isActive() ? new InetSocketAddress(InetAddress.getLoopbackAddress(), 4369) : null;
    }

    @Override
    protected @Nullable SocketAddress remoteAddress0() {
        return isActive() ? client : null;
    }
}
