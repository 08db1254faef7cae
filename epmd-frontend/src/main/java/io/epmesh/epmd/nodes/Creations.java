package io.epmesh.epmd.nodes;

import io.epmesh.epmd.protocol.FreedName;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.epmd.protocol.Unsigned;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/// Gives each life of a name another creation, and remembers freed names for that.
///
/// Each name has a 32-bit counter. It starts above the clock's seconds, above the floor from the
/// last run and above all forgotten counters, and rises by one at each registration. It is never
/// 0..3. Nodes below version 6 know only two bits, and get `counter % 3 + 1`.
final class Creations {
    private static final long LOWEST = 4;

    /// The C program remembers 1,001.
    private static final int REMEMBERED = 4096;

    record Freed(NodeRecord node, long counter) {}

    /// In the order in which they were freed, like the C program's list.
    private final LinkedHashMap<NodeName, Freed> freed = new LinkedHashMap<>();

    /// Invariant: at least the counter of every forgotten name.
    private long floor;

    Creations(long floor) {
        this.floor = floor;
    }

    static long of(long counter, PortInfo info) {
        return info.highestVersion() >= 6 ? counter : counter % 3 + 1;
    }

    static long after(long counter) {
        return Math.max((counter + 1) & Unsigned.MAX_32, LOWEST);
    }

    /// The counter of a name that is not remembered.
    long unknown(Now now) {
        return Math.max(now.wall().getEpochSecond() & Unsigned.MAX_32, floor);
    }

    /// A counter whose next creation differs from that of a recovered node.
    long recovered(Registration node, Now now) {
        if (node.info().highestVersion() >= 6) {
            return Math.max(node.creation(), floor);
        }
        long counter = Math.max(LOWEST, unknown(now));
        return counter + Math.floorMod(node.creation() - 1 - counter, 3L);
    }

    void remember(NodeRecord node, long counter) {
        freed.putLast(node.name(), new Freed(node, counter));
        if (freed.size() > REMEMBERED) {
            floor = Math.max(floor, freed.pollFirstEntry().getValue().counter());
        }
    }

    /// Removes a name, since it is registered again.
    Optional<Freed> recall(NodeName name) {
        return Optional.ofNullable(freed.remove(name));
    }

    List<FreedName> unused() {
        return freed.values().stream()
                .map(it ->
                        new FreedName(
                                it.node().name(),
                                it.node().registration().id(),
                                it.node().port(),
                                it.counter()))
                .toList();
    }
}
