package io.epmesh.core.local;

import io.epmesh.epmd.nodes.NodeIdentity;
import io.epmesh.epmd.nodes.NodeRecord;
import io.epmesh.epmd.nodes.NodeRecord.Naming;
import io.epmesh.epmd.nodes.NodeRecord.RegistrationState;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import java.net.InetAddress;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/// Registrations as the EPMD server reports them.
public final class Nodes {
    public static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    private Nodes() {}

    public static Registration node(long id, String name, int port) {
        return node(id, name, port, LOOPBACK);
    }

    /// The record of a node that has just registered.
    public static NodeRecord held(Registration node) {
        return with(node, RegistrationState.HELD, Naming.UNASKED, NodeIdentity.of(node));
    }

    /// The record of a node that has given its name.
    public static NodeRecord named(Registration node, String host, Optional<Long> creation) {
        return with(
                node,
                RegistrationState.HELD,
                Naming.NAMED,
                new NodeIdentity(
                        Optional.of(host), creation.orElse(node.creation()), creation.isPresent()));
    }

    public static NodeRecord with(
            Registration node, RegistrationState state, Naming naming, NodeIdentity identity) {
        return new NodeRecord(
                node,
                !node.source().isLoopbackAddress(),
                state,
                naming,
                identity,
                OptionalLong.empty(),
                Optional.empty());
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
