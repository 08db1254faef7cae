package io.epmesh.relay;

import io.epmesh.relay.destination.Target;
import io.epmesh.relay.listing.NotResumableReason;
import io.epmesh.relay.policy.Policy;
import java.net.InetAddress;
import java.util.Optional;

/// A way from a listener to a node. Immutable; equal routes share a listener.
///
/// @param listenOn address of the listener
/// @param target name of the node to reach, 1 to 1,500 bytes of UTF-8
/// @param source name of the node that will connect; if empty, the handshake tells it
/// @param fallback name of the source if it cannot be found out
/// @param ports the listener takes one of these that is free
/// @param obstacle why a source takes this route instead of a stream
public record Route(
        InetAddress listenOn,
        String target,
        Target place,
        Optional<String> source,
        String fallback,
        PortRange ports,
        NotResumableReason obstacle) {
    /// A route without a known obstacle.
    public Route(
            InetAddress listenOn,
            String target,
            Target place,
            Optional<String> source,
            String fallback,
            PortRange ports) {
        this(listenOn, target, place, source, fallback, ports, NotResumableReason.UNKNOWN);
    }

    public Route {
        TunnelCodec.checkName("target", target);
        source.ifPresent(name -> TunnelCodec.checkName("source", name));
        TunnelCodec.checkName("fallback", fallback);
    }

    static Policy.Span span(Target place) {
        return switch (place) {
            case Target.Direct _ -> Policy.Span.WHOLE;
            case Target.Tunnelled _ -> Policy.Span.HALF;
        };
    }
}
