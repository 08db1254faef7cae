package io.epmesh.chaos.nemesis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/// What the nemesis does and when: an endless sequence of cycles that depends only on the seed, the
/// number of hosts and the kinds of faults. Used by one thread.
public final class Schedule {
    /// How many cycles in ten have a fault of the group.
    private static final Map<Fault.Group, Integer> OF_TEN =
            Map.of(
                    Fault.Group.NETWORK, 7,
                    Fault.Group.PROCESSES, 5,
                    Fault.Group.PAUSES, 3,
                    Fault.Group.ENVIRONMENT, 4);

    private final Random random;
    private final int hosts;
    private final Map<Fault.Group, List<Fault.Kind>> kinds = new EnumMap<>(Fault.Group.class);

    /// Some faults, all healed at the end of `hold`, followed by a time of `calm`.
    public record Cycle(int number, List<Fault> faults, Duration hold, Duration calm) {}

    private int number;

    public Schedule(long seed, int hosts, Set<Fault.Kind> kinds) {
        if (hosts < 3) {
            throw new IllegalArgumentException("hosts: %d (expected: >= 3)".formatted(hosts));
        }
        if (kinds.isEmpty()) {
            throw new IllegalArgumentException(
                    "no kind of fault to choose from (clock needs a C compiler)");
        }
        this.random = new Random(seed);
        this.hosts = hosts;
        for (Fault.Kind kind : Fault.Kind.values()) {
            if (kinds.contains(kind)) {
                this.kinds.computeIfAbsent(kind.group(), _ -> new ArrayList<>()).add(kind);
            }
        }
    }

    public Cycle next() {
        List<Integer> order = new ArrayList<>(IntStream.rangeClosed(1, hosts).boxed().toList());
        Collections.shuffle(order, random);
        Duration hold = Duration.ofMillis(random.nextInt(6_000, 20_000));
        List<Fault> faults = new ArrayList<>();
        while (faults.isEmpty()) {
            kinds.forEach((group, some) -> {
                if (random.nextInt(10) < OF_TEN.getOrDefault(group, 0)) {
                    faults.add(fault(some.get(random.nextInt(some.size())), order, hold));
                }
            });
        }
        // If all peers are restarted, none may be frozen or have a full disk.
        if (faults.stream().anyMatch(fault -> fault.kind().restartsAll())) {
            faults.removeIf(fault ->
                    fault.kind().group() == Fault.Group.PAUSES
                            || fault.kind() == Fault.Kind.DISK_FULL);
        }
        // A peer may lose its journal only if other peers have received its writes, which a network
        // fault could prevent.
        if (faults.stream().anyMatch(fault -> fault.kind().losesJournal())) {
            faults.removeIf(fault -> fault.kind().group() == Fault.Group.NETWORK);
        }
        // With fewer than six hosts, fault() would pick the source of the clone for the disk or
        // clock fault too.
        if (hosts < 6 && faults.stream().anyMatch(fault -> fault.kind() == Fault.Kind.CLONE)) {
            faults.removeIf(fault -> fault.kind().group() == Fault.Group.ENVIRONMENT);
        }
        Duration calm = Duration.ofMillis(random.nextInt(3_000, 7_000));
        return new Cycle(++number, List.copyOf(faults), hold, calm);
    }

    /// Draws one fault. Process faults take their hosts from the front of `order`, pauses and
    /// freezes from its end, and disk and clock faults from the middle, so that no host gets two of
    /// these.
    private Fault fault(Fault.Kind kind, List<Integer> order, Duration hold) {
        int maxHosts = Math.max(1, hosts / 3);
        int count = random.nextInt(1, maxHosts + 1);
        Duration delay = Duration.ofMillis(random.nextInt((int) hold.toMillis() / 3));
        List<Integer> hit =
                switch (kind) {
                    case KILL_PEERS,
                            KILL_NODES,
                            KILL_HOSTS,
                            CRASH_LOOP,
                            KILL_PEERS_AND_NODES,
                            POWER ->
                            order.subList(0, count);
                    case TRUNCATE, REPLACE -> order.subList(0, 1);
                    case CLONE -> order.subList(0, 2);
                    case PAUSE, FREEZE -> order.subList(hosts - count, hosts);
                    case DISK_FULL, CLOCK -> order.subList(maxHosts, maxHosts + count);
                    case HALVES,
                            ISOLATE,
                            BRIDGE,
                            ONE_WAY,
                            RING,
                            HUBS,
                            RESET,
                            LOSS,
                            DELAY,
                            KILL_ALL,
                            BLACKOUT,
                            ROLLING_RESTART,
                            ROLLING_UPGRADE ->
                            shuffled(order);
                };
        int amount =
                switch (kind) {
                    case LOSS -> 10 * count;
                    case DELAY -> random.nextBoolean() ? 1_000 : random.nextInt(100, 1_000);
                    case TRUNCATE -> random.nextInt(1, 101);
                    case CLOCK -> random.nextInt(1, 600) * (random.nextBoolean() ? 1 : -1);
                    default -> 0;
                };
        return new Fault(kind, List.copyOf(hit), delay, amount);
    }

    private List<Integer> shuffled(List<Integer> order) {
        List<Integer> copy = new ArrayList<>(order);
        Collections.shuffle(copy, random);
        return copy;
    }
}
