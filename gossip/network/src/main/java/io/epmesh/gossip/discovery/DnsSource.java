package io.epmesh.gossip.discovery;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.stream.Stream;

/// Resolves a name with the system's resolver. This class is not a JGroups protocol, because the
/// result is needed before the channel exists: the peer binds to the local address that has a route
/// to the resolved hosts.
record DnsSource(String name, int port) implements Source {
    @Override
    public Found find() throws IOException {
        try {
            return new Found(
                    Stream.of(InetAddress.getAllByName(name))
                            .map(it -> new InetSocketAddress(it, port))
                            .toList(),
                    Optional.empty());
        } catch (UnknownHostException e) {
            throw new IOException("'%s' does not resolve".formatted(name), e);
        }
    }

    @Override
    public String advice() {
        return "correct join, or DNS";
    }
}
