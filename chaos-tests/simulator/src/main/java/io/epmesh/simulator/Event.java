package io.epmesh.simulator;

import static io.epmesh.simulator.VirtualTime.MILLI;

import java.util.List;
import java.util.Locale;

/// One line of a schedule: a fault, or something that a user does.
sealed interface Event {
    /// Nanoseconds since the schedule began.
    long at();

    /// The event's id: `f` for a fault or `o` for an operation, followed by its index in the
    /// schedule.
    String label();

    /// A fault that lasts for some time.
    ///
    /// @param hosts all hosts, shuffled: a fault takes as many as it needs from the front
    /// @param rate its severity, 0..1
    record Fault(
            int index, long at, long duration, FaultClass kind, List<Integer> hosts, double rate)
            implements Event {
        @Override
        public String label() {
            return "f" + index;
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%-5s %6d ms  %s for %d ms, hosts %s, rate %.3f",
                    label(),
                    at / MILLI,
                    kind,
                    duration / MILLI,
                    hosts,
                    rate);
        }
    }

    /// What a user does.
    enum Act {
        REGISTER,
        UNREGISTER,
        PUT,
        REMOVE,
        /// Cuts the cables between the node and the nodes of host h1, permanently or for a few
        /// seconds.
        CUT,
        SLOW,
        FIX,
        /// Removes stale rules.
        SWEEP
    }

    /// One user's act on one host.
    ///
    /// @param name short name of a node
    /// @param part host part of its full name
    record Operation(int index, long at, Act act, int host, String name, String part, int port)
            implements Event {
        @Override
        public String label() {
            return "o" + index;
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%-5s %6d ms  %s %s@%s %d at %d",
                    label(),
                    at / MILLI,
                    act,
                    name,
                    part,
                    port,
                    host);
        }
    }
}
