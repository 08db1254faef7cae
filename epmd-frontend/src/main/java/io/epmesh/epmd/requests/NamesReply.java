package io.epmesh.epmd.requests;

import io.epmesh.epmd.nodes.NodeTable;
import io.epmesh.epmd.protocol.EpmdResponse.NamesListing;
import io.epmesh.epmd.protocol.NamedPort;
import io.epmesh.epmd.protocol.ResponseCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;

/// The reply to NAMES, cached until a name comes or goes: with tens of thousands of names, building
/// it takes some milliseconds. Owned by the event loop.
///
/// Only registered nodes are listed, not mappings (entries added with `add-node`). A program that
/// is about to start, like RabbitMQ, assumes that a listed name is taken.
public final class NamesReply {
    private final NodeTable table;
    private byte[] bytes = {};
    private int port;
    private long changes = -1;

    public NamesReply(NodeTable table) {
        this.table = table;
    }

    /// The encoded reply, whose header has the given EPMD port.
    public ByteBuf at(int epmdPort) {
        if (changes != table.changes() || port != epmdPort) {
            List<NamedPort> names =
                    table.active().stream()
                            .filter(each -> !each.name().isFull())
                            .map(each -> new NamedPort(each.name(), each.info().port()))
                            .toList();
            ByteBuf encoded = Unpooled.buffer();
            ResponseCodec.encode(new NamesListing(epmdPort, names), encoded);
            bytes = ByteBufUtil.getBytes(encoded);
            port = epmdPort;
            changes = table.changes();
        }
        return Unpooled.wrappedBuffer(bytes);
    }
}
