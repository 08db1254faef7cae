package io.epmesh.chaos.scenarios.commands;

import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.TlsMesh.Otp;
import java.util.EnumSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/// Two nodes on [TwoHosts]: a caller, and the target that it pings. They have the same kind of
/// name, address family, transport and cookie, unless a twist says otherwise.
///
/// @param targetHasRelay whether the target runs on the host with the relay, or the caller does
record NodePair(
        Name name,
        boolean ipv6,
        boolean tls,
        Route route,
        boolean targetHasRelay,
        Otp callerOtp,
        Otp targetOtp,
        Set<Twist> twists) {

    /// The kinds of host part.
    enum Name {
        SHORT,
        LONG,
        ENDS_IN_A_DOT,
        ADDRESS;

        String of(Host host, boolean ipv6) {
            String label = host.name() + (ipv6 ? "-six" : "");
            return switch (this) {
                case SHORT -> label;
                case LONG -> label + ".example";
                case ENDS_IN_A_DOT -> label + ".example.";
                case ADDRESS -> ipv6 ? TwoHosts.ipv6(host) : host.address();
            };
        }
    }

    /// How the caller finds the target.
    enum Route {
        ORDINARY,
        MODULE,

        /// `EPMESH_VIA` points to the caller's own peer. To the peer this looks the same as a port
        /// forwarded with SSH.
        VIA
    }

    /// A deviation that may prevent the connection. Only a real ping shows whether it does: an IPv6
    /// node also accepts IPv4, and not every route passes through the firewall or a relay.
    enum Twist {
        OTHER_NAME_KIND,
        OTHER_FAMILY,
        OTHER_TRANSPORT,
        OTHER_COOKIE,
        CALLER_ALLOWS_TARGET,
        CALLER_ALLOWS_ANOTHER,
        TARGET_ALLOWS_CALLER,
        TARGET_ALLOWS_ANOTHER,
        NO_AUTO_CONNECT,
        FILTERED_PORT,
        CUT
    }

    /// A pair with up to two twists.
    static NodePair of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Set<Twist> twists = EnumSet.noneOf(Twist.class);
        for (int count = random.nextInt(3); count > 0; count--) {
            twists.add(any(random, Twist.values()));
        }
        return new NodePair(
                any(random, Name.values()),
                random.nextBoolean(),
                random.nextBoolean(),
                any(random, Route.values()),
                random.nextBoolean(),
                any(random, Otp.values()),
                any(random, Otp.values()),
                twists);
    }

    static <T> T any(SplittableRandom random, T[] choices) {
        return choices[random.nextInt(choices.length)];
    }

    boolean has(Twist twist) {
        return twists.contains(twist);
    }

    Name callerName() {
        if (!has(Twist.OTHER_NAME_KIND)) {
            return name;
        }
        return name == Name.SHORT ? Name.LONG : Name.SHORT;
    }

    boolean callerIpv6() {
        return ipv6 != has(Twist.OTHER_FAMILY);
    }

    boolean callerTls() {
        return tls != has(Twist.OTHER_TRANSPORT);
    }

    /// Whether the target uses TLS and its host name ends in a dot. Erlang's TLS rejects such a
    /// name, whatever the certificate says.
    boolean hasTlsWithADot() {
        return tls && name == Name.ENDS_IN_A_DOT;
    }

    /// The causes that `epmesh:diagnose/1` may name.
    Set<String> causes() {
        Set<String> causes = new TreeSet<>();
        twists.forEach(it -> causes.addAll(causesOf(it)));
        if (hasTlsWithADot()) {
            causes.add("tls_failed");
        }
        return causes;
    }

    private Set<String> causesOf(Twist twist) {
        return switch (twist) {
            case OTHER_NAME_KIND -> Set.of("name_kind");
            case OTHER_FAMILY -> Set.of("address_family");
            case OTHER_TRANSPORT -> Set.of("tls_mismatch");
            case OTHER_COOKIE -> Set.of("cookie");
            case CALLER_ALLOWS_TARGET -> Set.of();
            case CALLER_ALLOWS_ANOTHER -> Set.of("not_allowed");
            case TARGET_ALLOWS_CALLER, TARGET_ALLOWS_ANOTHER -> Set.of("allow_list");
            case NO_AUTO_CONNECT -> Set.of("auto_connect");
            case FILTERED_PORT -> Set.of(route == Route.VIA ? "via" : "port_filtered");
            case CUT -> Set.of("cut");
        };
    }
}
