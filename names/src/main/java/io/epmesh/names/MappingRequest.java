package io.epmesh.names;

import io.epmesh.base.network.Addresses;
import java.util.Optional;
import java.util.regex.Pattern;

/// A mapping that a person or program wants to add.
///
/// @param host name or address where the node listens; empty: the host of the node's name
/// @param address the IP address of that host, as in a backup; empty: the peer finds it
/// @param port distribution port, 1..65535
/// @param override whether other hosts prefer it to the node's registration
/// @param target where it leads, if a backup or an import has decided that already
public record MappingRequest(
        FullName node,
        Optional<String> host,
        Optional<String> address,
        int port,
        boolean override,
        Optional<MappingTarget> target) {
    private static final Pattern SHORT_ADDRESS = Pattern.compile("[0-9]{1,10}(\\.[0-9]+){0,2}");

    public MappingRequest {
        host = host.map(it -> new FullName("x", it).host()); // must be valid as a host part
        host.ifPresent(it -> refuseShortAddress("host", it));
        address = address.map(MappingRequest::canonical);
        Ranges.check("port", port, 1, 0xffff);
        target = target.map(MappingRequest::checked);
    }

    /// Creates a request whose target is not decided yet.
    public MappingRequest(
            FullName node,
            Optional<String> host,
            Optional<String> address,
            int port,
            boolean override) {
        this(node, host, address, port, override, Optional.empty());
    }

    /// {@return the name or address of the host where the node listens}
    public String hostName() {
        return host.orElse(node.host());
    }

    /// {@return whether it gives all hosts a loopback address, as for a tunnel on each of them}
    public boolean sharesLoopback() {
        String kept =
                target.filter(it -> it.follows().isEmpty())
                        .map(MappingTarget::address)
                        .orElse(hostName());
        return !node.hasLoopbackHost() && Hosts.isLoopbackAddress(kept);
    }

    /// {@return the same request with its target} It also has an address, which older peers use. A
    /// backup's target stays as it is, because the peer knows more about its host than a command.
    public MappingRequest to(MappingTarget decided, PeerHosts hosts) {
        return new MappingRequest(
                node,
                host,
                Optional.of(decided.addressHere(hosts)),
                port,
                override,
                target.or(() -> Optional.of(decided)));
    }

    /// Whether a host is an IPv4 address with fewer than four numbers. Java would take `10` for
    /// 0.0.0.10 and `10.1.8` for 10.1.0.8, but people write those only by mistake.
    ///
    /// @param host a name or an address
    /// @return whether it must not be resolved
    public static boolean isShortAddress(String host) {
        return SHORT_ADDRESS.matcher(host).matches();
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
                host.kept().map(MappingRequest::canonical));
    }

    private static String canonical(String address) {
        refuseShortAddress("address", address);
        return Addresses.parse(address)
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "address: '%s' (expected: an IPv4 or IPv6 address)"
                                        .formatted(address)))
                .getHostAddress();
    }
}
