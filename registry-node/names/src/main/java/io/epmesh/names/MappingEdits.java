package io.epmesh.names;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Mappings to add and to remove in one write.
///
/// @param additions each has an address
public record MappingEdits(List<MappingRequest> additions, List<FullName> removals) {
    /// Throws [IllegalArgumentException] if two changes are for the same node.
    public MappingEdits {
        additions = List.copyOf(additions);
        removals = List.copyOf(removals);
        Set<FullName> nodes = new HashSet<>();
        Stream.concat(additions.stream().map(MappingRequest::node), removals.stream())
                .forEach(node -> {
                    if (!nodes.add(node)) {
                        throw new IllegalArgumentException(
                                "node: %s is given twice (expected: once)".formatted(node));
                    }
                });
    }
}
