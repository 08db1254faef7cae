package io.epmesh.addon.relay.proxy;

import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.addon.relay.api.Policy;
import io.epmesh.base.network.PortRange;
import java.net.InetAddress;
import java.util.Optional;

/// Describes a listener that forwards its connections to one node. Immutable; equal specs share a
/// listener.
///
/// @param listenOn address of the listener
/// @param target name of the node to reach, 1 to 1,500 bytes of UTF-8
/// @param source name of the node that will connect; if empty, it is read from the handshake
/// @param fallback the name to use if the connecting node cannot be identified
/// @param ports the listener binds the first free port in this range
/// @param onlyClient the only address from which connections are accepted, if there is one
/// @param notResumableReason why the node uses this listener instead of a resumable connection
public record ListenerSpec(
        InetAddress listenOn,
        String target,
        Target destination,
        Optional<String> source,
        String fallback,
        PortRange ports,
        Optional<InetAddress> onlyClient,
        NotResumableReason notResumableReason) {
    public ListenerSpec {
        TrunkCodec.checkName("target", target);
        source.ifPresent(name -> TrunkCodec.checkName("source", name));
        TrunkCodec.checkName("fallback", fallback);
    }

    boolean admits(InetAddress client) {
        return onlyClient.map(client::equals).orElse(true);
    }

    static Policy.Span span(Target destination) {
        return switch (destination) {
            case Target.Direct _ -> Policy.Span.WHOLE;
            case Target.ViaTrunk _ -> Policy.Span.HALF;
        };
    }
}
