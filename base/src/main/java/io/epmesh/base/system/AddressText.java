package io.epmesh.base.system;

import java.net.InetSocketAddress;

/// Formats addresses for logs and for other peers.
public final class AddressText {
    private AddressText() {}

    /// Compresses an IPv6 literal as in RFC 5952: `2001:db8::7`. Other text is returned unchanged.
    public static String compress(String literal) {
        if (literal.indexOf(':') < 0 || literal.contains("::")) {
            return literal;
        }
        for (int zeros = 8; zeros > 1; zeros--) {
            String run = "(^|:)0(:0){%d}(:|$)".formatted(zeros - 1);
            String shorter = literal.replaceFirst(run, "::");
            if (!shorter.equals(literal)) {
                return shorter;
            }
        }
        return literal;
    }

    /// Formats `ADDRESS:PORT`, with an IPv6 address in brackets.
    public static String text(InetSocketAddress address) {
        String host = compress(address.getAddress().getHostAddress());
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }
}
