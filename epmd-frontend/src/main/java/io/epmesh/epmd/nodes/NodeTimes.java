package io.epmesh.epmd.nodes;

import java.time.Duration;
import java.util.List;

/// The deadlines in the life of a registration, with their reasons.
public final class NodeTimes {
    /// How long a claim waits for the end of the connection that holds its name. A restarted node
    /// may register before the end of its last run has arrived (erlang/otp#11083).
    public static final Duration GRACE = Duration.ofMillis(200);

    /// The latest time for the [FirstProbe]. Most nodes have booted by then.
    static final Duration BOOT = Duration.ofSeconds(1);

    /// The pauses before a node that has not given its name is asked again. They end, because
    /// another program at that port never will.
    static final List<Duration> RETRIES =
            List.of(
                    Duration.ofMillis(500),
                    Duration.ofSeconds(2),
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(60));

    /// The extra time for a node that has received the probe. If a busy host made us miss its
    /// refusal, we would ask again, and the node would log that again.
    public static final Duration LATE_ANSWER = Duration.ofSeconds(10);

    /// How often an adopted node is checked, since no connection reports its end.
    static final Duration CHECK = Duration.ofSeconds(3);

    /// How long an adopted node stays listed without a proof: it may miss a few checks.
    static final Duration LISTED = Duration.ofSeconds(15);

    /// How long a name is reserved for a node that is neither proven nor paused. A running node
    /// registers again every two seconds, so after this time it is not there.
    static final Duration RESERVED = Duration.ofSeconds(30);

    /// How long a starting peer waits for answers, while no lookup is served.
    public static final Duration START = Duration.ofMillis(900);

    /// How long a new cable waits for the full name of its node.
    public static final Duration CABLE = Duration.ofSeconds(1);

    /// How long a lookup waits for a full name. It is longer than [#BOOT], after which every peer
    /// asks by itself.
    public static final Duration LOOKUP = Duration.ofMillis(1_500);

    private NodeTimes() {}

    /// The next check of an adopted node. All have the same times, and so share one read of the
    /// system's sockets.
    static long nextCheck(long now) {
        return now - now % CHECK.toNanos() + CHECK.toNanos();
    }

    /// The next check of an undecided node. The pauses grow, because each check stays in the listen
    /// queue of a paused node.
    static long nextCheck(long now, long provenAt) {
        return now + Math.max(BOOT.toNanos(), (now - provenAt) / 4);
    }
}
