package io.epmesh.base.network;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.regex.Pattern;

/// Parses and formats IP addresses. It never queries DNS.
public final class Addresses {
    public static final InetAddress LOOPBACK_V4 = InetAddress.ofLiteral("127.0.0.1");
    public static final InetAddress LOOPBACK_V6 = InetAddress.ofLiteral("::1");
    public static final InetAddress ANY_V4 = InetAddress.ofLiteral("0.0.0.0");
    public static final InetAddress ANY_V6 = InetAddress.ofLiteral("::");

    private Addresses() {}

    /// Parses an address; empty for any other text, also for short forms such as `127.1`.
    public static Optional<InetAddress> parse(String text) {
        // Check the syntax first, so that a host name does not incur the cost of an exception.
        return text.indexOf(':') >= 0 || isDottedQuad(text) ? parseLenient(text) : Optional.empty();
    }

    /// Parses an address as resolvers do in `/etc/hosts` and `resolv.conf`, where short forms such
    /// as `127.1` are valid too. Returns empty for any other text.
    public static Optional<InetAddress> parseLenient(String text) {
        try {
            return Optional.of(InetAddress.ofLiteral(text));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Parses an address that another host has sent. Its scope is dropped, because that names an
    /// interface of the sender.
    public static Optional<InetAddress> parseRemote(String text) {
        int scope = text.indexOf('%');
        return parse(scope < 0 ? text : text.substring(0, scope));
    }

    /// {@return whether a text has only digits and three dots}
    public static boolean isDottedQuad(String text) {
        int dots = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '.') {
                dots++;
            } else if (c < '0' || c > '9') {
                return false;
            }
        }
        return dots == 3;
    }

    /// Compresses the zero groups of an IPv6 literal from `getHostAddress()` as in RFC 5952:
    /// `2001:db8::7`. IPv4 literals, host names and compressed literals are returned unchanged.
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

    /// Compresses the IPv6 addresses in a text for people. Node names stay as they are, because
    /// Erlang compares them as text.
    public static String compressAll(String text) {
        return text.contains("0:0")
                ? LongForm.PATTERN.matcher(text).replaceAll(it -> compress(it.group()))
                : text;
    }

    /// Compiled only when it is needed, which most commands never do.
    private static final class LongForm {
        static final Pattern PATTERN =
                Pattern.compile(
                        "(?<![\\w:@])[0-9a-f]{1,4}(:[0-9a-f]{1,4}){7}(?![\\w@]|:\\p{XDigit})");
    }

    /// Formats an address in its long form and without its scope, which only this host understands.
    public static String unscoped(InetAddress address) {
        return address.getHostAddress().replaceFirst("%.*", "");
    }

    /// Formats an address in its shortest form.
    public static String text(InetAddress address) {
        return compress(address.getHostAddress());
    }

    /// Formats `ADDRESS:PORT`, with an IPv6 address in brackets.
    public static String text(InetSocketAddress address) {
        return HostPort.text(text(address.getAddress()), address.getPort());
    }

    /// {@return the URL at which this host reaches an HTTP server that is bound to an address}
    public static String httpUrl(InetSocketAddress bound) {
        InetAddress loopback =
                bound.getAddress() instanceof Inet6Address ? LOOPBACK_V6 : LOOPBACK_V4;
        InetAddress host = bound.getAddress().isAnyLocalAddress() ? loopback : bound.getAddress();
        return "http://" + text(new InetSocketAddress(host, bound.getPort())) + "/";
    }
}
