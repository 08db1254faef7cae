package io.epmesh.epmd.nodes;

import io.epmesh.epmd.protocol.FreedName;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.epmd.protocol.Unsigned;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/// Assigns creations, the numbers that tell successive nodes with the same name apart. Remembers
/// the counters of freed names, so that the next node with the name gets a different creation.
///
/// Each name has a 32-bit counter. It starts above the Unix time in seconds, above the floor saved
/// by the previous server process, and above the counters of all names that are no longer
/// remembered. It rises by one at each registration, and is never 0..3. Nodes below distribution
/// version 6 have only two bits for the creation, and get `counter % 3 + 1`.
final class Creations {
    private static final long LOWEST = 4;

    /// How many freed names are remembered. OTP's epmd remembers 1,001.
    private static final int REMEMBERED = 4096;

    record Freed(NodeRecord node, long counter) {}

    /// The remembered names in the order in which they were freed, as in OTP's epmd.
    private final LinkedHashMap<NodeName, Freed> freed = new LinkedHashMap<>();

    /// The lower bound for new counters. Invariant: at least the counter of every name that was
    /// evicted from `freed`.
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

    /// The initial counter for a name that is not in `freed`.
    long unknown(Now now) {
        return Math.max(now.wall().getEpochSecond() & Unsigned.MAX_32, floor);
    }

    /// Reconstructs the counter of a node that registered before this server started, such that the
    /// next registration of the name gets a different creation. The saved creation may be outdated,
    /// because the log can miss registrations, so the clock is a lower bound here too.
    long recovered(Registration node, Now now) {
        if (node.info().highestVersion() >= 6) {
            return Math.max(node.creation(), unknown(now));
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

    /// Removes and returns the entry of a freed name that is being registered again.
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
