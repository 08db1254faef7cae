package io.epmesh.names;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Key;
import java.util.Map;
import java.util.stream.Stream;

/// A placeholder that a restarted peer publishes for a node that may still be running but has not
/// answered, such as a node in a paused container. Lookups do not find the node. The placeholder
/// tells other nodes that are connected to that node not to assume that it has exited.
///
/// The key has the same name as the key of the node's [PublishedNode]. The value is the node's full
/// name in UTF-8.
public final class NameReservation {
    private static final int KIND = 6;

    private NameReservation() {}

    /// {@return the key that reserves a registered name}
    public static Key key(String registeredName) {
        return new Key(KIND, Bytes.utf8(registeredName));
    }

    /// {@return the value that reserves a name for this node}
    public static Bytes value(FullName node) {
        return Bytes.utf8(node.toString());
    }

    /// {@return whether the entries of one peer have a reservation for the node}
    public static boolean isAmong(Map<Key, Bytes> entries, FullName node) {
        return Stream.of(node.name(), node.toString())
                .anyMatch(name -> value(node).equals(entries.get(key(name))));
    }
}
