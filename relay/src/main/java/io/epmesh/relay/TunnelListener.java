package io.epmesh.relay;

import io.epmesh.base.network.Addresses;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/// The port at which other relays call this one. It can move to another address. Any thread may
/// read the address; one at a time may move it, but not the relay's.
final class TunnelListener implements AutoCloseable {
    private final ServerBootstrap bootstrap;
    private volatile Channel channel; // written by one thread at a time

    /// @param bootstrap complete except for the address
    TunnelListener(ServerBootstrap bootstrap, InetSocketAddress address) throws IOException {
        this.bootstrap = bootstrap;
        this.channel = listen(bootstrap, address);
    }

    InetSocketAddress address() {
        return (InetSocketAddress) channel.localAddress();
    }

    /// Accepted connections stay open.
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
