package io.epmesh.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeoutException;

/// A gossip cluster under test, such as epmesh or Serf, with one process on each host of a [Lab].
/// Used by one thread.
interface Cluster extends AutoCloseable {
    /// How long the processes may take to discover each other after the last one has started.
    Duration MEETING = Duration.ofMinutes(3);

    /// The pause before each start.
    interface Pace {
        void await() throws IOException, InterruptedException;
    }

    /// When the first and the last program were started, and when each knew all others.
    record Meeting(long firstStartNanos, long lastStartNanos, long metNanos) {
        /// A table cell with the seconds to full membership, from the last start and from the
        /// first.
        String cell() {
            return String.format(
                    Locale.ROOT,
                    "%.1f (%.0f)",
                    (metNanos - lastStartNanos) / 1e9,
                    (metNanos - firstStartNanos) / 1e9);
        }
    }

    List<LabHost> hosts();

    /// Starts the processes, waiting only for `pace` in between, and waits until all know each
    /// other.
    ///
    /// @throws TimeoutException if that takes too long; the message says how far they got
    Meeting start(Pace pace) throws IOException, InterruptedException, TimeoutException;

    /// Announces a new name on a host, and then withdraws it.
    ///
    /// @param known records the time until all hosts knew the name
    /// @param ended records the time until all knew of the withdrawal, if the cluster supports that
    void name(LabHost host, Figure known, Figure ended) throws IOException, InterruptedException;

    /// Kills a program with -9, and starts it again.
    ///
    /// @param known gets the time until all others knew that it was dead
    void kill(LabHost host, Figure known)
            throws IOException, InterruptedException, TimeoutException;

    /// Takes a host's network link down, and up again.
    ///
    /// @param known records the time until all others knew that the host was gone
    /// @param healed records the time until they knew that it was back
    void unplug(LabHost host, Figure known, Figure healed)
            throws IOException, InterruptedException, TimeoutException;

    /// Ends the programs.
    @Override
    void close() throws IOException;
}
