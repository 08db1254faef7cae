package io.epmesh.addon.relay.proxy;

import io.epmesh.base.network.Addresses;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/// The listening socket to which other relays connect. Any thread may read its address. Moving the
/// socket to another address blocks, so it must not be done on the relay's event loop, or by two
/// threads at once.
final class TrunkListener implements AutoCloseable {
    private final ServerBootstrap bootstrap;
    private volatile Channel channel; // written by one thread at a time

    /// Binds to `address`. The `bootstrap` must be fully configured otherwise.
    TrunkListener(ServerBootstrap bootstrap, InetSocketAddress address) throws IOException {
        this.bootstrap = bootstrap;
        this.channel = listen(bootstrap, address);
    }

    InetSocketAddress address() {
        return (InetSocketAddress) channel.localAddress();
    }

    /// Listens on another address, with the same port. Accepted connections stay open.
    void moveTo(InetAddress address) throws IOException {
        if (!address().getAddress().equals(address)) {
            Channel before = channel;
            channel = listen(bootstrap, new InetSocketAddress(address, address().getPort()));
            before.close().awaitUninterruptibly();
        }
    }

    @Override
    public void close() {
        channel.close().awaitUninterruptibly();
    }

    private static Channel listen(ServerBootstrap bootstrap, InetSocketAddress address)
            throws IOException {
        var binding = bootstrap.clone().bind(address).awaitUninterruptibly();
        if (!binding.isSuccess()) {
            throw new IOException(
                    "relay-port: cannot listen on %s: %s (expected: a free port)"
                            .formatted(Addresses.text(address), binding.cause().getMessage()),
                    binding.cause());
        }
        return binding.channel();
    }
}
