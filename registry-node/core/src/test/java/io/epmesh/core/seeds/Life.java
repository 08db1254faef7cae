package io.epmesh.core.seeds;

import io.epmesh.epmd.nodes.NodeRecord;
import io.epmesh.epmd.nodes.ProbeReply;
import io.epmesh.epmd.protocol.NodeName;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// A simulated Erlang node, from its start to its exit.
final class Life {
    /// The node's serial number, which also serves as the inode of its listening socket.
    final int number;

    final NodeName name;

    /// The listening address: loopback, or the address of a container.
    final InetSocketAddress place;

    final boolean hasClient;

    /// When the node's registration was first granted.
    Instant start = Instant.MAX;

    boolean hasAllowList;
    boolean isPaused;

    /// 0 until the node has registered. Before that, the node listens but answers no probes.
    long creation;

    long endedAt = Long.MAX_VALUE;
    @Nullable Link link;

    Life(int number, NodeName name, InetSocketAddress place, boolean hasClient) {
        this.number = number;
        this.name = name;
        this.place = place;
        this.hasClient = hasClient;
    }

    boolean isAlive() {
        return endedAt == Long.MAX_VALUE;
    }

    boolean isInOtherNamespace() {
        return !place.getAddress().isLoopbackAddress();
    }

    boolean isSilent() {
        return isAlive() && (isPaused || creation == 0);
    }

    boolean isRegistered() {
        return link != null && link.isGranted;
    }

    boolean isAt(NodeRecord node) {
        return place.equals(new InetSocketAddress(node.registration().source(), node.port()));
    }

    ProbeReply reply(boolean isAskedForName) {
        if (isSilent()) {
            return ProbeReply.Unnamed.SILENT;
        }
        if (!isAlive() || !isAskedForName) {
            return ProbeReply.Unnamed.DISCONNECTED;
        }
        return hasAllowList
                ? ProbeReply.Unnamed.DECLINED
                : new ProbeReply.Named(name.value(), "h", OptionalLong.of(creation));
    }

    @Override
    public String toString() {
        return "%s#%d%s%s".formatted(name, number, place, hasClient ? " with the client" : "");
    }
}
