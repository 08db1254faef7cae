package io.epmesh.addon.relay.api;

import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.api.session.Welcome;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.OwnAddresses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Uses a peer as the Erlang client does with `EPMESH_PEER` or `EPMESH_VIA`. Not thread-safe.
public final class PeerAccess implements AutoCloseable {
    private final InetSocketAddress address;
    private final boolean isForwarded;
    private final boolean isContainer;
    private final Duration timeout;
    private final List<ForwardedPort> ports = new ArrayList<>();

    /// @param session an open session with the peer, which is not kept
    /// @param isForwarded whether `EPMESH_VIA` names the peer
    /// @param timeout for each later session
    public PeerAccess(MeshClient session, boolean isForwarded, Duration timeout) {
        this.address = session.address();
        this.isForwarded = isForwarded;
        this.isContainer = session.welcome().has(Welcome.CONNECT_THROUGH_PEER);
        this.timeout = timeout;
    }

    /// {@return whether the peer runs in a container or on another host}
    public boolean isRemote() {
        return isForwarded || isContainer || !OwnAddresses.contains(address.getAddress());
    }

    public boolean isForwarded() {
        return isForwarded;
    }

    public MeshClient connect() throws MeshClientException {
        String host = address.getAddress().getHostAddress();
        return MeshClient.connect(host, address.getPort(), timeout);
    }

    /// Opens a local port that leads to a node through the peer. Empty if the client dials `route`
    /// itself, as a container does with a host name.
    ///
    /// @param route the peer's answer to [RelayClient#route]
    public Optional<InetSocketAddress> forward(String node, Endpoint route) {
        if (!isForwarded && !(isContainer && Addresses.parse(route.address()).isPresent())) {
            return Optional.empty();
        }
        try {
            ports.add(ForwardedPort.open(address, node, timeout));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot listen on loopback", e);
        }
        return Optional.of(ports.getLast().address());
    }

    /// {@return why a connection to a port from `forward` did not reach its node}
    public Optional<String> failureAt(InetSocketAddress port) {
        return ports.stream()
                .filter(it -> it.address().equals(port))
                .findAny()
                .flatMap(ForwardedPort::failure)
                .map(MeshClientException::getMessage);
    }

    @Override
    public void close() {
        ports.forEach(ForwardedPort::close);
    }
}
