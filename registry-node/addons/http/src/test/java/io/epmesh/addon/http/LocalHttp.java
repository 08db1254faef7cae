package io.epmesh.addon.http;

import io.epmesh.addon.relay.FakeRelayMesh;
import io.epmesh.api.config.Operator;
import java.io.IOException;
import java.net.InetSocketAddress;

/// Starts the server as a peer does on loopback.
final class LocalHttp {
    private LocalHttp() {}

    static HttpInterface start(
            InetSocketAddress address, FakeRelayMesh mesh, Operator operator, Monitoring monitoring)
            throws IOException {
        return new HttpInterface(
                address,
                mesh,
                mesh,
                AccessPolicy.Local.of(address.getAddress(), operator),
                monitoring);
    }
}
