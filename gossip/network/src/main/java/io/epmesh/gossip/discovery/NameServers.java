package io.epmesh.gossip.discovery;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.HostPort;
import io.epmesh.base.system.ResolvConf;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The name servers that `resolv.conf` lists now. JNDI would read that file once in five minutes,
/// and a peer often starts before DHCP has written it.
public final class NameServers {
    /// As many as JNDI reads from the file.
    private static final int MAX_SERVERS = 5;

    private NameServers() {}

    /// Returns JNDI's provider URL. Without a server in the file, resolvers ask the local host.
    public static String url(Path resolvConf) throws IOException {
        List<String> urls =
                read(resolvConf).nameservers().stream()
                        .flatMap(it -> server(it).stream())
                        .limit(MAX_SERVERS)
                        .map(server -> "dns://" + server)
                        .toList();
        return urls.isEmpty() ? "dns://localhost" : String.join(" ", urls);
    }

    private static ResolvConf read(Path file) throws IOException {
        try {
            return ResolvConf.read(file);
        } catch (IOException e) {
            throw new IOException("cannot read %s (%s)".formatted(file, e), e);
        }
    }

    /// Converts a `nameserver` value to the host part of a URL; empty if it is invalid. A port is
    /// allowed, because JNDI, unlike other resolvers, accepts one.
    private static Optional<String> server(String text) {
        return HostPort.parseAddress(text)
                .map(it -> host(it.getAddress()) + ":" + it.getPort())
                .or(() -> Addresses.parseLenient(text).map(NameServers::host));
    }

    /// Formats an address for a URL. An IPv6 scope is written as a number, since some interface
    /// names are not valid in a URL.
    private static String host(InetAddress address) {
        String text = address.getHostAddress();
        return address instanceof Inet6Address v6
                ? "[" + text.replaceFirst("%.*", "%" + v6.getScopeId()) + "]"
                : text;
    }
}
