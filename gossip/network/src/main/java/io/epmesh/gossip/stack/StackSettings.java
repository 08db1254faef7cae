package io.epmesh.gossip.stack;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The JGroups stack that an operator has chosen.
///
/// @param name one of [#SHIPPED], or the absolute path of a file
/// @param plugins a directory of jars with more protocols
/// @param insecure whether the stack may run without TLS
/// @param given the configuration keys that the operator has set; a stack warns if it ignores any
///   of them
public record StackSettings(
        String name, Optional<Path> plugins, boolean insecure, Set<String> given) {
    /// The stacks that need no file.
    public static final List<String> SHIPPED = List.of("tcp", "udp", "tunnel");

    public StackSettings {
        given = Set.copyOf(given);
    }

    /// Whether the operator wrote the stack, so that it may choose its own address and port.
    public boolean isFile() {
        return !SHIPPED.contains(name);
    }

    /// Whether peers are known to accept connections at their gossip addresses, and the `join`
    /// setting is known to list peers rather than routers. Only the shipped `tcp` stack guarantees
    /// both.
    public boolean dialsPeers() {
        return name.equals("tcp");
    }
}
