package io.epmesh.names;

import io.epmesh.base.network.Addresses;
import java.net.InetAddress;
import java.util.Optional;
import java.util.regex.Pattern;

/// A request to add a mapping, which gives a node name an address and a port.
///
/// @param address the IP address of the host if already known, as in a backup; if empty, the peer
///   resolves the host
/// @param target the resolved destination, if a backup or an import already supplies it
public record MappingRequest(
        FullName node, MappingValue value, Optional<String> address, Optional<MappingTarget> target)
        implements MappingValue.Holder {
    private static final Pattern SHORT_ADDRESS = Pattern.compile("[0-9]{1,10}(\\.[0-9]+){0,2}");

    public MappingRequest {
        value.host().ifPresent(MappingRequest::checkHost);
        // A backup may have any address that an earlier release has accepted.
        if (address.isEmpty() && value.host().filter(MappingRequest::isWildcard).isPresent()) {
            throw new IllegalArgumentException(
                    "host: '%s' is where a node listens on all addresses (expected: one of them)"
                            .formatted(value.host().get()));
        }
        address = address.map(MappingRequest::canonical);
        Ranges.check("port", value.port(), 1, 0xffff);
        target = target.map(MappingRequest::checked);
    }

    /// Creates a request whose target is not decided yet.
    public MappingRequest(FullName node, MappingValue value, Optional<String> address) {
        this(node, value, address, Optional.empty());
    }

    /// {@return the name or address of the host where the node listens}
    public String hostName() {
        return host().orElse(node.host());
    }

    /// Whether the mapping would make every host connect to a loopback address for this node, as is
    /// intended when each host runs a local tunnel. False for names such as `x@localhost`.
    public boolean sharesLoopback() {
        String kept =
                target.filter(it -> it.follows().isEmpty())
                        .map(MappingTarget::address)
                        .orElse(hostName());
        return !node.hasLoopbackHost() && Hosts.isLoopbackAddress(kept);
    }

    /// Returns a copy with the resolved target, and its address. A target that the request already
    /// has, from a backup, is kept, because the peer knows more about the target's host than the
    /// command-line client does.
    public MappingRequest to(MappingTarget decided, PeerHosts hosts) {
        return new MappingRequest(
                node,
                value,
                Optional.of(decided.addressHere(hosts)),
                target.or(() -> Optional.of(decided)));
    }

    /// Whether a host is an IPv4 address with fewer than four numbers. Java would take `10` for
    /// 0.0.0.10 and `10.1.8` for 10.1.0.8, but people write those only by mistake.
    ///
    /// @param host a name or an address
    /// @return whether it must not be resolved
    public static boolean isShortAddress(String host) {
        // An import checks each address several times, and the pattern is slow.
        return !Addresses.isDottedQuad(host) && SHORT_ADDRESS.matcher(host).matches();
    }

    private static void checkHost(String host) {
        boolean hasPort = host.indexOf(':') >= 0 && host.indexOf(':') == host.lastIndexOf(':');
        if (hasPort || FullName.read("x@" + host).isEmpty()) {
            throw new IllegalArgumentException(
                    "host: %s (expected: a name or an address, without a port or white space)"
                            .formatted(FullName.quote(host)));
        }
        refuseShortAddress("host", host);
    }

    private static boolean isWildcard(String host) {
        return (host.startsWith("0") || host.startsWith(":"))
                && Addresses.parse(host).filter(InetAddress::isAnyLocalAddress).isPresent();
    }

    private static void refuseShortAddress(String what, String text) {
        if (isShortAddress(text)) {
            throw new IllegalArgumentException(
                    "%s: '%s' is an incomplete address (expected: four numbers, as in 10.0.0.8)"
                            .formatted(what, text));
        }
    }

    private static MappingTarget checked(MappingTarget target) {
        return new MappingTarget(
                canonical(target.address()), target.follows().map(MappingRequest::checked));
    }

    private static FollowedHost checked(FollowedHost host) {
        return new FollowedHost(
                new FullName("x", host.name()).host(),
                host.peer(),
                host.loopback().map(MappingRequest::canonical),
                host.pinned().map(MappingRequest::canonical));
    }

    private static String canonical(String address) {
        Optional<InetAddress> parsed = Addresses.parse(address);
        if (parsed.isEmpty()) {
            refuseShortAddress("address", address);
            throw new IllegalArgumentException(
                    "address: '%s' (expected: an IPv4 or IPv6 address)".formatted(address));
        }
        return parsed.get().getHostAddress();
    }
}
