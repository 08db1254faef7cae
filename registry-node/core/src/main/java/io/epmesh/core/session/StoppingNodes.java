package io.epmesh.core.session;

import io.epmesh.api.session.Frame;
import io.epmesh.api.session.MeshCodec;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The registered nodes that a stopping peer can ask whether they stop too. Thread-safe.
public final class StoppingNodes {
    private final Map<String, Node> byName = new ConcurrentHashMap<>();

    /// A node's session. One thread asks, and the session's event loop answers.
    public static final class Node {
        private final Channel channel;
        private volatile boolean isAsked;
        private volatile boolean hasAgreed;

        private Node(Channel channel) {
            this.channel = channel;
        }

        /// Asks the node whether it is stopping, unless a query is outstanding or the node is known
        /// to be stopping.
        public void ask() {
            if (!isAsked && !stops()) {
                isAsked = true;
                var _ =
                        channel.writeAndFlush(
                                Unpooled.wrappedBuffer(MeshCodec.encodeStopQuery().encode()));
            }
        }

        public void answered(boolean isStopping) {
            hasAgreed = isStopping;
            isAsked = false;
        }

        public boolean owesAnswer() {
            return isAsked && channel.isOpen();
        }

        /// Whether the node is stopping. A closed session counts too, because a stopping node
        /// closes its session before it exits.
        public boolean stops() {
            return hasAgreed || !channel.isOpen();
        }
    }

    /// Adds a node until its session ends.
    public Node add(String name, Channel channel) {
        Node node = new Node(channel);
        byName.put(name, node);
        channel.closeFuture().addListener(_ -> byName.remove(name, node));
        return node;
    }

    /// Tells all nodes that this peer has left the mesh, so that a node that stops does not wait
    /// for it to restart.
    public void announceLeft() {
        announce(MeshCodec.encodeLeft());
    }

    /// Tells all nodes that this peer's host shuts down, which a node in a container cannot see.
    public void announceShutdown() {
        announce(MeshCodec.encodeShutdown());
    }

    private void announce(Frame notice) {
        byte[] bytes = notice.encode();
        for (Node node : byName.values()) {
            var _ = node.channel.writeAndFlush(Unpooled.wrappedBuffer(bytes));
        }
    }

    public Map<String, Node> byName() {
        return Map.copyOf(byName);
    }
}
