package io.epmesh.base.threads;

import java.time.Duration;

/// Lets tests override timeouts. A component passes its default timeout, and gets back the timeout
/// to use. Tests supply other values so that their results do not depend on the machine's load.
@FunctionalInterface
public interface Deadlines {
    /// Leaves every timeout at its default, as in production.
    Deadlines DEFAULT = defaultTimeout -> defaultTimeout;

    /// {@return the default timeouts, unless a test overrides them with a system property} See
    /// [DeadlineOverrides].
    static Deadlines ofThisProcess() {
        String given = System.getProperty(DeadlineOverrides.PROPERTY);
        return given == null ? DEFAULT : DeadlineOverrides.parse(given);
    }

    /// {@return the timeout to use, given the caller's default}
    Duration of(Duration defaultTimeout);

    /// Returns the timeout to use, given the caller's default and a name by which a test can
    /// override this particular timeout.
    default Duration of(String name, Duration defaultTimeout) {
        return of(defaultTimeout);
    }
}
