package io.epmesh.simulator;

import io.epmesh.gossip.Dot;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.mappings.Writes;
import io.epmesh.gossip.wire.MappingWrite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Records every mapping write that any peer has numbered, and which of them were acknowledged.
final class WriteOracle {
    private final Map<Dot, MappingWrite> byDot = new HashMap<>();
    private final Map<Long, List<MappingWrite>> byTicket = new HashMap<>();

    /// Writes that have reached the disk of their writer.
    private final Set<Dot> durable = new HashSet<>();

    /// Acknowledged writes that must last, each with the data directory that must keep it.
    private final Map<Dot, SimulatedDisk> promised = new LinkedHashMap<>();

    /// Promised writes whose directory was rolled back or lost. They must last while any other peer
    /// holds them.
    private final Set<Dot> writerDiskLost = new HashSet<>();

    int acknowledged;

    /// Supplies all copies of the mappings that still exist.
    interface Holders {
        List<Mappings> all();
    }

    void staged(Writes.Batch batch) {
        for (int i = 0; i < batch.writes().size(); i++) {
            MappingWrite write = batch.writes().get(i);
            MappingWrite before = byDot.putIfAbsent(write.dot(), write);
            if (before != null && !before.equals(write)) {
                throw new Violation(
                        Invariant.UNIQUE, "%s is both %s and %s", write.dot(), before, write);
            }
            byTicket.computeIfAbsent(batch.tickets().get(i), _ -> new ArrayList<>()).add(write);
        }
    }

    void durable(Writes.Batch batch) {
        batch.writes().forEach(write -> durable.add(write.dot()));
    }

    /// Marks all writes that were restored from a journal as durable.
    void restored(Mappings mappings) {
        mappings.counters()
                .forEach((writer, counter) -> {
                    for (long i = 1; i <= counter; i++) {
                        durable.add(new Dot(writer, i));
                    }
                });
    }

    void acknowledged(long ticket, SimulatedDisk home) {
        List<MappingWrite> writes = byTicket.get(ticket);
        if (writes == null) {
            return; // a removal that had nothing to remove
        }
        acknowledged++;
        for (MappingWrite write : writes) {
            if (!durable.contains(write.dot())) {
                throw new Violation(
                        Invariant.DURABLE_FIRST,
                        "%s was acknowledged before it was on disk",
                        write.dot());
            }
            promised.put(write.dot(), home);
        }
    }

    MappingWrite sent(Dot dot) {
        MappingWrite write = byDot.get(dot);
        if (write == null) {
            throw new Violation(Invariant.MAPPINGS_EXACT, "nobody has written %s", dot);
        }
        if (!durable.contains(dot)) {
            throw new Violation(Invariant.DURABLE_FIRST, "%s is known before it is on disk", dot);
        }
        return write;
    }

    /// Called when a directory was rolled back or lost.
    void lost(SimulatedDisk directory, Holders holders) {
        promised.forEach((dot, home) -> {
            if (home == directory) {
                writerDiskLost.add(dot);
            }
        });
        dropUnrecoverable(holders);
    }

    /// Stops expecting acknowledged writes whose writer's disk is gone and of which no copy
    /// remains. Called after each fault that may have destroyed the last copy.
    void dropUnrecoverable(Holders holders) {
        if (writerDiskLost.isEmpty()) {
            return;
        }
        List<Mappings> all = holders.all();
        for (Iterator<Dot> dots = writerDiskLost.iterator(); dots.hasNext(); ) {
            Dot dot = dots.next();
            if (all.stream().noneMatch(held -> knows(held, dot))) {
                promised.remove(dot);
                dots.remove();
            }
        }
    }

    /// Checks that a data directory has restored every write that was acknowledged from it.
    void checkKept(SimulatedDisk directory, Mappings restored) {
        promised.forEach((dot, home) -> {
            if (home == directory && !writerDiskLost.contains(dot) && !knows(restored, dot)) {
                throw new Violation(Invariant.ACKNOWLEDGED, "the data directory lost %s", dot);
            }
        });
    }

    /// Checks that a peer knows all acknowledged writes, as it must after convergence.
    void checkKnown(Mappings mappings, Object observer) {
        List<Dot> missing = new ArrayList<>();
        promised.keySet()
                .forEach(dot -> {
                    if (!knows(mappings, dot)) {
                        missing.add(dot);
                    }
                });
        if (!missing.isEmpty()) {
            throw new Violation(Invariant.ACKNOWLEDGED, "%s does not know %s", observer, missing);
        }
    }

    private static boolean knows(Mappings mappings, Dot dot) {
        return mappings.counters().getOrDefault(dot.writer(), 0L) >= dot.counter();
    }
}
