package io.epmesh.epmd.nodes;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// When to send the first probe to a newly registered node. A probe is a connection to the node's
/// distribution port that asks for its full name, `name@host`.
///
/// Probing too early has side effects, because a node registers early in its boot. A node with TLS
/// may log the probe. Up to OTP 25, a release has not loaded `crypto` yet, and logs crashes if
/// anything connects. RabbitMQ starts a short-lived node first, and the rest of a probe meant for
/// that node may reach its successor.
public enum FirstProbe {
    /// Probe immediately. The node does not use TLS, and the host part of its name is not a known
    /// name of this host, so it may have to be added to the hosts file.
    AT_ONCE,
    /// Probe after the node has booted, or earlier if a lookup fails that may be for this node.
    ON_DEMAND,
    /// Probe only after the node has booted, because it may be a release that uses TLS.
    AFTER_BOOT;

    private static final Set<String> CLEAR_TEXT = Set.of("inet_tcp", "inet6_tcp");

    /// Chooses the time of the first probe from a node's command line.
    ///
    /// @param arguments the arguments of the node's emulator, into which `erl` has expanded
    ///   argument files and environment variables
    /// @param hosts the names of this host
    public static FirstProbe of(List<String> arguments, List<String> hosts) {
        if (!values(arguments, "-proto_dist").allMatch(CLEAR_TEXT::contains)) {
            return values(arguments, "-mode").anyMatch("embedded"::equals) ? AFTER_BOOT : ON_DEMAND;
        }
        // If the host part is a known name, the probe can wait until the node has set its allow
        // list (`net_kernel:allow`). Such a node then refuses our probe, and that recorded refusal
        // stops other peers from probing it too.
        boolean hasKnownHost =
                Stream.concat(values(arguments, "-sname"), values(arguments, "-name"))
                        .anyMatch(name ->
                                !name.contains("@")
                                        || hosts.contains(name.substring(name.indexOf('@') + 1)));
        return hasKnownHost ? ON_DEMAND : AT_ONCE;
    }

    private static Stream<String> values(List<String> arguments, String flag) {
        return IntStream.range(0, arguments.size())
                .filter(i -> arguments.get(i).equals(flag))
                .boxed()
                .flatMap(i -> arguments.stream().skip(i + 1L).takeWhile(it -> !it.startsWith("-")));
    }
}
