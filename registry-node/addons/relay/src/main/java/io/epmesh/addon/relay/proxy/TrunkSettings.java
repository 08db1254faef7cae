package io.epmesh.addon.relay.proxy;

import io.netty.handler.ssl.SslContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/// How relays reach each other.
///
/// @param listenOn address of the trunk port, port 0..65535; 0 takes a free one
/// @param tls for new connections; clear text if empty
/// @param targets finds the node of this host that the relay at an address has asked for. Called on
///   the relay's event loop, so it must not block
public record TrunkSettings(
        InetSocketAddress listenOn,
        Supplier<Optional<Tls>> tls,
        BiFunction<String, InetAddress, Optional<Target.Direct>> targets) {
    /// TLS with mutual authentication.
    ///
    /// @param server for connections that others open
    /// @param client for connections that this relay opens
    public record Tls(SslContext server, SslContext client) {}
}
