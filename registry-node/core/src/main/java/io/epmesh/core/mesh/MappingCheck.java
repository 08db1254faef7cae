package io.epmesh.core.mesh;

import io.epmesh.base.network.Addresses;
import io.epmesh.epmd.handshake.DistributionHandshake;
import io.epmesh.epmd.handshake.HandshakeResult;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.table.NameTable;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Finds out whether a node's mapping leads to a client, or to another node with the same name. A
/// client behind a forwarded port cannot tell that itself. Thread-safe.
///
/// The creation of the node at the mapped port decides. If the node does not reveal it, as with
/// TLS, or may not be asked, the client must have connected from the mapped address.
public record MappingCheck(DistributionHandshake handshake) {
    /// A node that claims a mapping.
    ///
    /// @param source the address from which it has connected to this peer
    public record Client(FullName node, long creation, InetAddress source) {}

    /// {@return a stage that completes by the deadline of a handshake}
    CompletionStage<Boolean> leadsTo(Client client, NameTable now) {
        Optional<NodeEntry> mapping =
                now.lookup(client.node()).filter(it -> it.source() == NodeEntry.Source.MAPPING);
        // A loopback address means the client's own host, and not this one.
        Optional<InetAddress> address =
                mapping.flatMap(it -> Addresses.parse(it.address()))
                        .filter(it -> !it.isLoopbackAddress());
        if (address.isEmpty()) {
            return CompletableFuture.completedStage(false);
        }
        boolean isSameAddress = address.get().equals(client.source());
        boolean mayProbe =
                mapping.orElseThrow().mayProbe()
                        && now.description(now.snapshot().self())
                                .filter(self -> self.asksNodes())
                                .isPresent();
        if (!mayProbe) {
            return CompletableFuture.completedStage(isSameAddress);
        }
        var target = new InetSocketAddress(address.get(), mapping.orElseThrow().port());
        return handshake
                .ask(target, NodeEntry.Protocol.UNREGISTERED.highestVersion())
                .thenApply(result -> isClient(result, client, isSameAddress));
    }

    private static boolean isClient(HandshakeResult result, Client client, boolean isSameAddress) {
        return switch (result) {
            case HandshakeResult.Identified(var name, var creation, _) ->
                    name.equals(client.node().toString())
                            && (creation.isPresent()
                                    ? creation.getAsLong() == client.creation()
                                    : isSameAddress);
            case HandshakeResult.Encrypted _, HandshakeResult.NotAllowed _ -> isSameAddress;
            case HandshakeResult.Accepts _,
                    HandshakeResult.Refused _,
                    HandshakeResult.OutOfSockets _ ->
                    false;
        };
    }
}
