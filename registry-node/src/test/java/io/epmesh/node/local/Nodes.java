package io.epmesh.node.local;

import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import java.net.InetAddress;
import java.time.Instant;

/// Registrations as the EPMD server reports them.
public final class Nodes {
    public static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    private Nodes() {}

    public static Registration node(long id, String name, int port) {
        return node(id, name, port, LOOPBACK);
    }

    /// The registration of an adopted node that has registered again.
    static Registration successor(Registration adopted) {
        return new Registration(
                adopted.id() + 1,
                adopted.name(),
                adopted.info(),
                adopted.creation() + 1,
                adopted.since(),
                adopted.source());
    }

    public static Registration node(long id, String name, int port, InetAddress source) {
        return new Registration(
                id,
                new NodeName(name),
                PortInfo.ofErlangNode(port),
                100 + id,
                Instant.ofEpochMilli(1_000 + id),
                source);
    }
}
