package io.epmesh.addon.relay.proxy;

import io.epmesh.addon.relay.rules.Effect;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// What a rule does to one [Direction]: when its data may pass, and how much may wait. Times are
/// nanoseconds of the event loop, which owns this object.
final class Impairment {
    /// The maximum number of bytes queued in a delayed direction. With 50 ms of latency, this
    /// allows 80 MiB/s.
    static final long MAX_DELAYED_BYTES = 4 << 20;

    /// The same under a bandwidth limit. It allows 50 MB/s with 300 ms of latency.
    private static final long MAX_THROTTLED_BYTES = 16 << 20;

    private Effect effect = Effect.open();
    private @Nullable Throttle throttle; // null without a bandwidth limit
    private boolean wasThrottled;
    private long maxQueuedBytes = MAX_DELAYED_BYTES;
    private long lastDue;

    void change(Effect fresh, long now) {
        lastDue = now;
        if (!fresh.bandwidth().equals(effect.bandwidth())) {
            throttle = fresh.bandwidth().map(it -> new Throttle(it, now)).orElse(null);
        }
        effect = fresh;
        maxQueuedBytes = MAX_DELAYED_BYTES;
        if (throttle != null) {
            Duration delay = fresh.latency().plus(fresh.jitter());
            maxQueuedBytes = Math.min(throttle.readAhead(delay), MAX_THROTTLED_BYTES);
            wasThrottled = true;
        }
    }

    boolean isNone() {
        return effect instanceof Effect.Open;
    }

    boolean isStall() {
        return effect instanceof Effect.Stall;
    }

    boolean wasThrottled() {
        return wasThrottled;
    }

    long maxQueuedBytes() {
        return maxQueuedBytes;
    }

    /// {@return when data that arrives now has waited out its latency, in the order of arrival}
    long nextDue(long now) {
        if (effect instanceof Effect.Slow(var latency, var jitter, _)) {
            long random =
                    jitter.isZero() ? 0 : ThreadLocalRandom.current().nextLong(jitter.toNanos());
            lastDue = Math.max(lastDue, now + latency.toNanos() + random);
        } else {
            lastDue = now;
        }
        return lastDue;
    }

    /// {@return how many of these bytes may pass in one piece}
    int piece(int bytes) {
        return throttle == null ? bytes : throttle.piece(bytes);
    }

    /// Lets a piece pass and returns 0, or returns how long it must still wait.
    ///
    /// @param usesBandwidth false for data that is dropped
    long admit(int piece, long due, long now, boolean usesBandwidth) {
        Throttle limit = usesBandwidth ? throttle : null;
        long at = limit == null ? due : limit.due(piece, due, now);
        if (at - now > 0 && effect instanceof Effect.Slow) {
            return at - now;
        }
        if (limit != null) {
            limit.passed(at);
        }
        return 0;
    }
}
