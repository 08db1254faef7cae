package io.epmesh.base.network;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The text `HOST[:PORT]`, in which an IPv6 address stands in brackets.
///
/// @param host a name or an address, without the brackets
/// @param port 0..65535, if the text has one
public record HostPort(String host, Optional<Integer> port) {
    private static final String ADDRESS_IN_BRACKETS = "\\[([0-9A-Fa-f:.]+(?:%[^\\s\\]]+)?)\\]";
    private static final Pattern SYNTAX =
            Pattern.compile("(?:" + ADDRESS_IN_BRACKETS + "|([^\\s:\\[\\]@]+))(?::([0-9]{1,5}))?");

    /// Empty if the text has another form, or if its port is too high.
    public static Optional<HostPort> parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        String host = parts.group(1) != null ? parts.group(1) : parts.group(2);
        Optional<Integer> port = Optional.ofNullable(parts.group(3)).map(Integer::valueOf);
        return port.orElse(0) > 0xffff ? Optional.empty() : Optional.of(new HostPort(host, port));
    }

    /// Parses `ADDRESS:PORT`; empty for a host name, or without a port.
    public static Optional<InetSocketAddress> parseAddress(String text) {
        return parse(text).flatMap(it -> it.port().flatMap(it::address));
    }

    public static String text(String host, int port) {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    /// Converts this value to a socket address; empty if the host is not an IP address literal.
    public Optional<InetSocketAddress> address(int defaultPort) {
        return Addresses.parse(host).map(it -> new InetSocketAddress(it, port.orElse(defaultPort)));
    }
}
