package io.epmesh.chaos.nemesis;

import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// One fault of a schedule.
///
/// @param kind what happens
/// @param hosts numbers of the affected hosts, from 1; for some kinds the order matters
/// @param delay after the start of its cycle
/// @param amount percentage of packets, or of the journal, that is lost; seconds that a clock is
///   off; milliseconds of the longest round trip; 0 for other kinds
public record Fault(Kind kind, List<Integer> hosts, Duration delay, int amount) {
    /// The kinds of faults; [Nemesis] says what each does.
    public enum Kind {
        HALVES(Group.NETWORK),
        ISOLATE(Group.NETWORK),
        BRIDGE(Group.NETWORK),
        ONE_WAY(Group.NETWORK),
        RING(Group.NETWORK),
        HUBS(Group.NETWORK),
        RESET(Group.NETWORK),
        LOSS(Group.NETWORK),
        DELAY(Group.NETWORK),
        KILL_PEERS(Group.PROCESSES),
        KILL_NODES(Group.PROCESSES),
        KILL_HOSTS(Group.PROCESSES),
        KILL_ALL(Group.PROCESSES),
        CRASH_LOOP(Group.PROCESSES),
        KILL_PEERS_AND_NODES(Group.PROCESSES),
        POWER(Group.PROCESSES),
        BLACKOUT(Group.PROCESSES),
        TRUNCATE(Group.PROCESSES),
        REPLACE(Group.PROCESSES),
        CLONE(Group.PROCESSES),
        ROLLING_RESTART(Group.PROCESSES),
        ROLLING_UPGRADE(Group.PROCESSES),
        PAUSE(Group.PAUSES),
        FREEZE(Group.PAUSES),
        DISK_FULL(Group.ENVIRONMENT),
        CLOCK(Group.ENVIRONMENT);

        private final Group group;

        Kind(Group group) {
            this.group = group;
        }

        /// The kinds of faults in a comma-separated list, or `all`.
        public static Set<Kind> parse(String list) {
            if (list.equals("all")) {
                return EnumSet.allOf(Kind.class);
            }
            Map<String, Kind> names =
                    Arrays.stream(Kind.values())
                            .collect(Collectors.toMap(Kind::word, kind -> kind));
            Set<Kind> kinds = EnumSet.noneOf(Kind.class);
            for (String name : list.split(",", -1)) {
                Kind kind = names.get(name);
                if (kind == null) {
                    throw new IllegalArgumentException(
                            "--nemesis: %s (expected: all, or a comma-separated list from %s)"
                                    .formatted(name, new TreeMap<>(names).keySet()));
                }
                kinds.add(kind);
            }
            return kinds;
        }

        /// The name on the command line.
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        Group group() {
            return group;
        }

        /// Whether a peer loses writes that it has acknowledged.
        boolean losesJournal() {
            return this == TRUNCATE || this == REPLACE || this == CLONE;
        }

        /// Whether this fault restarts every peer.
        boolean restartsAll() {
            return switch (this) {
                case KILL_ALL, BLACKOUT, ROLLING_RESTART, ROLLING_UPGRADE -> true;
                default -> false;
            };
        }
    }

    /// A cycle has at most one fault of each group.
    enum Group {
        NETWORK,
        PROCESSES,
        PAUSES,
        ENVIRONMENT
    }

    @Override
    public String toString() {
        String hit = hosts.stream().map(number -> "h" + number).toList().toString();
        String much =
                switch (kind) {
                    case CLOCK -> "%+d s".formatted(amount);
                    case DELAY -> amount + " ms";
                    default -> amount + "%";
                };
        return kind + " " + hit + (amount == 0 ? "" : " " + much);
    }
}
