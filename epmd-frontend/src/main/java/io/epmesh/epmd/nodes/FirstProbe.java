package io.epmesh.epmd.nodes;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// When a new node is first asked for its full name.
///
/// A node registers early in its boot, and one with TLS may log a probe at that time. Up to OTP 25
/// a release has not loaded `crypto` yet, and logs crashes if anything connects. RabbitMQ starts a
/// short-lived node first, whose successor may get the rest of the probe.
public enum FirstProbe {
    /// The node speaks clear text, and the hosts file may lack its host part.
    AT_ONCE,
    /// After its boot, or as soon as a lookup misses it.
    ON_DEMAND,
    /// The node may be a release with TLS.
    AFTER_BOOT;

    private static final Set<String> CLEAR_TEXT = Set.of("inet_tcp", "inet6_tcp");

    /// Decides by the flags of a node.
    ///
    /// @param arguments of the node's emulator, into which `erl` has expanded its files and
    ///   variables
    /// @param hosts the names of this host
    public static FirstProbe of(List<String> arguments, List<String> hosts) {
        if (!values(arguments, "-proto_dist").allMatch(CLEAR_TEXT::contains)) {
            return values(arguments, "-mode").anyMatch("embedded"::equals) ? AFTER_BOOT : ON_DEMAND;
        }
        // Without need, a node is not asked before it has set its allow list. Its refusal keeps
        // other peers from asking.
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
