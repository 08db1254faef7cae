package io.epmesh.chaos.hosts;

import java.time.Duration;
import org.awaitility.core.ConditionFactory;

/// Time limits that are enforced only in the timing run: a separate run of the [Timed] tests on an
/// otherwise idle machine.
public final class Timing {
    /// Whether this is the timing run. The module's `pom.xml` sets the property.
    public static final boolean DECIDES = Boolean.getBoolean("epmesh.timing");

    private Timing() {}

    /// Waits for something that must happen within `time`. Other runs wait for [Polling#HANG].
    public static ConditionFactory promised(Duration time) {
        return Polling.within(bound(time));
    }

    /// `time` in the timing run, and otherwise [Polling#HANG].
    public static Duration bound(Duration time) {
        return DECIDES ? time : Polling.HANG;
    }
}
