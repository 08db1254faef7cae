package io.epmesh.core.mesh;

import io.epmesh.gossip.Network;
import io.epmesh.gossip.PeerId;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// A network that reaches no peer, and records the calls it gets.
public final class FakeNetwork implements Network {
    final List<String> calls = new CopyOnWriteArrayList<>();

    @Override
    public void start(Listener told) {
        calls.add("start");
    }

    @Override
    public void send(PeerId to, byte[] message) {
        calls.add("send");
    }

    @Override
    public void sendToUnoccupied(byte[] message) {
        calls.add("sendToUnoccupied");
    }

    @Override
    public void close() {
        calls.add("close");
    }

    boolean isClosed() {
        return calls.contains("close");
    }
}
