package io.epmesh.node.session.server;

import io.epmesh.names.NodeEntry;
import io.epmesh.names.watch.NameUpdate;
import io.epmesh.node.mesh.Mesh;
import io.epmesh.node.session.protocol.Answer;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.UnaryOperator;

/// Gives the entries in a session's answers addresses that its client can use; see
/// [io.epmesh.names.table.NameTable#forRemoteClient].
record ReachableEntries(UnaryOperator<NodeEntry> entry) {
    static ReachableEntries forClient(Channel channel, boolean isLocal, Mesh mesh) {
        if (isLocal || !(channel.localAddress() instanceof InetSocketAddress asked)) {
            return new ReachableEntries(UnaryOperator.identity());
        }
        return new ReachableEntries(
                it -> mesh.history().table().forRemoteClient(it, asked.getAddress()));
    }

    Answer nodes(boolean more, List<NodeEntry> nodes) {
        return new Answer.Nodes(more, all(nodes));
    }

    Answer watched(NameUpdate update) {
        return new Answer.Watched(
                new NameUpdate(
                        update.kind(),
                        update.more(),
                        update.version(),
                        all(update.nodes()),
                        update.gone()));
    }

    private List<NodeEntry> all(List<NodeEntry> nodes) {
        return nodes.stream().map(entry).toList();
    }
}
