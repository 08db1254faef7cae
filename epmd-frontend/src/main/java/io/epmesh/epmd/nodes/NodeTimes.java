package io.epmesh.epmd.nodes;

import java.time.Duration;
import java.util.List;

/// The timeouts and intervals for registering and probing nodes. A *probe* connects to a node's
/// port, to learn its full name or to check that it is alive. An *adopted* node registered before
/// this peer started, has no connection to it, and was proven alive. An *undecided* node lacks that
/// proof, and is hidden from lookups.
public final class NodeTimes {
    /// How long a request for a name that is in use waits for the holder's connection to close. A
    /// restarted node may register before the FIN of its previous incarnation has arrived
    /// (erlang/otp#11083).
    public static final Duration GRACE = Duration.ofMillis(200);

    /// The longest delay from a registration to the [FirstProbe]. Most nodes have booted by then.
    static final Duration BOOT = Duration.ofSeconds(1);

    /// The delays between probes of a node that has not given its name. Retries are limited,
    /// because the program at that port may not be an Erlang node, and would then never answer.
    static final List<Duration> RETRIES =
            List.of(
                    Duration.ofMillis(500),
                    Duration.ofSeconds(2),
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(60));

    /// The extra time to wait for a reply once the probe has reached the node. If a slow host made
    /// us time out before the node's refusal arrived, we would retry, and the node would log
    /// another refusal.
    public static final Duration LATE_ANSWER = Duration.ofSeconds(10);

    /// How often an adopted node is checked. It has no connection whose closing would show its
    /// exit.
    static final Duration CHECK = Duration.ofSeconds(3);

    /// How long an adopted node stays visible to lookups after it was last proven alive. This
    /// allows for a few inconclusive checks.
    static final Duration LISTED = Duration.ofSeconds(15);

    /// How long a name stays reserved for a node that is not proven alive and does not seem paused.
    /// A running node tries to register again every two seconds, so after this time it must be
    /// gone.
    static final Duration RESERVED = Duration.ofSeconds(30);

    /// How long a starting peer waits for previously registered nodes to answer its probes. No
    /// lookup is served during this time.
    public static final Duration START = Duration.ofMillis(900);

    /// How long a new cable (a relayed connection) waits for a probe to find its node's full name.
    public static final Duration CABLE = Duration.ofSeconds(1);

    /// How long a lookup waits for a node's full name to become known. This is longer than [#BOOT],
    /// after which every peer probes its new nodes without being asked to.
    public static final Duration LOOKUP = Duration.ofMillis(1_500);

    private NodeTimes() {}

    /// The time of the next check of an adopted node. It is a multiple of [#CHECK], so that all
    /// nodes are checked together and share one read of the system's socket table.
    static long nextCheck(long now) {
        return now - now % CHECK.toNanos() + CHECK.toNanos();
    }

    /// The time of the next check of an undecided node. The intervals grow, because each check
    /// leaves a connection in the listen queue of a paused node.
    static long nextCheck(long now, long provenAt) {
        return now + Math.max(BOOT.toNanos(), (now - provenAt) / 4);
    }
}
