package io.epmesh.gossip.jgroups;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/// A port of this host that neither accepts nor refuses connections, like a host that is gone. Its
/// queue is full, and the kernel drops whatever comes after that.
public final class BlackHole implements AutoCloseable {
    private static final int QUEUE = 1;

    private final ServerSocket server =
            new ServerSocket(0, QUEUE, InetAddress.getLoopbackAddress());
    private final List<SocketChannel> queued = new ArrayList<>();

    public BlackHole() throws IOException {
        for (int i = 0; i <= QUEUE; i++) {
            queued.add(SocketChannel.open(address()));
        }
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) server.getLocalSocketAddress();
    }

    @Override
    public void close() throws IOException {
        for (SocketChannel each : queued) {
            each.close();
        }
        server.close();
    }
}
