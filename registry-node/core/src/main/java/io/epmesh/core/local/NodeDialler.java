package io.epmesh.core.local;

import io.epmesh.epmd.handshake.DistributionHandshake;
import io.epmesh.epmd.handshake.HandshakeResult;
import io.epmesh.epmd.nodes.NodeEffect;
import io.epmesh.epmd.nodes.NodeEvent;
import io.epmesh.epmd.nodes.NodeRecord;
import io.epmesh.epmd.nodes.NodeTimes;
import io.epmesh.epmd.nodes.ProbeReply;
import io.epmesh.names.FullName;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/// Connects to a node to learn its full name or to check its port, as an [NodeEffect.Dial]
/// requests, and reports the result as an event. Thread-safe.
public record NodeDialler(DistributionHandshake handshake, Consumer<Throwable> onBug) {
    public void dial(NodeEffect.Dial dial, Consumer<NodeEvent> result) {
        NodeRecord node = dial.node();
        InetSocketAddress address = new InetSocketAddress(dial.address(), node.port());
        int version = node.registration().info().highestVersion();
        long deadline = System.nanoTime() + handshake.deadline().toNanos();
        CompletionStage<HandshakeResult> outcome =
                dial.asksName()
                        ? handshake.ask(address, version, NodeTimes.LATE_ANSWER)
                        : handshake.knock(address);
        outcome.thenApply(it -> reply(it, deadline))
                .whenComplete((reply, bug) -> {
                    if (bug == null) {
                        result.accept(new NodeEvent.Replied(node.name(), dial.probe(), reply));
                    } else {
                        onBug.accept(bug);
                    }
                });
    }

    private static ProbeReply reply(HandshakeResult result, long deadline) {
        return switch (result) {
            // A name that is not valid in the mesh counts as no answer, so the node keeps its
            // assumed name.
            case HandshakeResult.Identified(var full, var creation, _) ->
                    FullName.read(full)
                            .<ProbeReply>map(
                                    it -> new ProbeReply.Named(it.name(), it.host(), creation))
                            .orElse(ProbeReply.Unnamed.DISCONNECTED);
            case HandshakeResult.Encrypted _, HandshakeResult.NotAllowed _ ->
                    ProbeReply.Unnamed.DECLINED;
            case HandshakeResult.Accepts _ ->
                    System.nanoTime() - deadline < 0
                            ? ProbeReply.Unnamed.DISCONNECTED
                            : ProbeReply.Unnamed.SILENT;
            case HandshakeResult.Refused refused ->
                    refused.isPortClosed()
                            ? ProbeReply.Unnamed.CLOSED
                            : ProbeReply.Unnamed.UNREACHABLE;
            case HandshakeResult.OutOfSockets _ -> ProbeReply.Unnamed.NOT_TRIED;
        };
    }
}
