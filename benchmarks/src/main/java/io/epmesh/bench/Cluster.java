package io.epmesh.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeoutException;

/// Programs, one on each host of a lab, that tell each other what happens. Used by one thread.
interface Cluster extends AutoCloseable {
    /// How long the programs may take to meet after the last start.
    Duration MEETING = Duration.ofMinutes(3);

    /// The pause before each start.
    interface Pace {
        void await() throws IOException, InterruptedException;
    }

    /// When the first and the last program were started, and when each knew all others.
    record Meeting(long firstStartNanos, long lastStartNanos, long metNanos) {
        /// Seconds after the last start, and after the first.
        String cell() {
            return String.format(
                    Locale.ROOT,
                    "%.1f (%.0f)",
                    (metNanos - lastStartNanos) / 1e9,
                    (metNanos - firstStartNanos) / 1e9);
        }
    }

    List<LabHost> hosts();

    /// Starts the programs. Nothing but the pace delays a start.
    ///
    /// @throws TimeoutException if they do not meet; the message says how far they got
    Meeting start(Pace pace) throws IOException, InterruptedException, TimeoutException;

    /// Announces something on a host, and then ends it.
    ///
    /// @param known gets the time until all hosts knew it
    /// @param ended gets the time until all knew that it had ended, if such things end
    void name(LabHost host, Figure known, Figure ended) throws IOException, InterruptedException;

    /// Kills a program with -9, and starts it again.
    ///
    /// @param known gets the time until all others knew that it was dead
    void kill(LabHost host, Figure known)
            throws IOException, InterruptedException, TimeoutException;

    /// Disconnects a host's cable, and connects it again.
    ///
    /// @param known gets the time until all others knew that it was gone
    /// @param healed gets the time until they knew that it was back
    void unplug(LabHost host, Figure known, Figure healed)
            throws IOException, InterruptedException, TimeoutException;

    /// Ends the programs.
    @Override
    void close() throws IOException;
}
