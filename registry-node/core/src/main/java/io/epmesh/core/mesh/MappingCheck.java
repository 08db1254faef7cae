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
import java.util.OptionalLong;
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

    /// The outcome of a check.
    ///
    /// @param proved the mapping's endpoint, if the node there has shown the client's creation
    public record Result(boolean leadsToClient, Optional<InetSocketAddress> proved) {
        public static Result unproved(boolean leadsToClient) {
            return new Result(leadsToClient, Optional.empty());
        }
    }

    /// {@return a stage that completes by the deadline of a handshake}
    CompletionStage<Result> leadsTo(Client client, NameTable now) {
        Optional<NodeEntry> mapping =
                now.entries(client.node()).stream()
                        .filter(it -> it.source() == NodeEntry.Source.MAPPING)
                        .findFirst();
        // A loopback address means the client's own host, and not this one.
        Optional<InetAddress> address =
                mapping.flatMap(it -> Addresses.parse(it.address()))
                        .filter(it -> !it.isLoopbackAddress());
        if (address.isEmpty()) {
            return CompletableFuture.completedStage(Result.unproved(false));
        }
        boolean isSameAddress = address.get().equals(client.source());
        boolean mayProbe =
                mapping.orElseThrow().mayProbe()
                        && now.description(now.snapshot().self())
                                .filter(self -> self.asksNodes())
                                .isPresent();
        if (!mayProbe) {
            return CompletableFuture.completedStage(Result.unproved(isSameAddress));
        }
        var target = new InetSocketAddress(address.get(), mapping.orElseThrow().port());
        return handshake
                .ask(target, NodeEntry.Protocol.UNREGISTERED.highestVersion())
                .thenApply(reply -> result(reply, client, target));
    }

    private static Result result(HandshakeResult reply, Client client, InetSocketAddress target) {
        boolean isSameAddress = target.getAddress().equals(client.source());
        return switch (reply) {
            case HandshakeResult.Identified(var name, var creation, _) -> {
                boolean hasName = name.equals(client.node().toString());
                yield hasName && creation.equals(OptionalLong.of(client.creation()))
                        ? new Result(true, Optional.of(target))
                        : Result.unproved(hasName && creation.isEmpty() && isSameAddress);
            }
            case HandshakeResult.Encrypted _, HandshakeResult.NotAllowed _ ->
                    Result.unproved(isSameAddress);
            case HandshakeResult.Accepts _,
                    HandshakeResult.Refused _,
                    HandshakeResult.OutOfSockets _ ->
                    Result.unproved(false);
        };
    }
}
