package io.epmesh.base.threads;

import java.time.Duration;

/// Says how long a part waits for an answer before it goes on without one. Each part names its
/// usual time. Tests hand in other times, so that a busy machine does not decide their verdict.
@FunctionalInterface
public interface Deadlines {
    /// The deadlines of a real peer.
    Deadlines USUAL = usual -> usual;

    /// {@return the usual deadlines, unless a test has started this process with others} See
    /// [GivenDeadlines].
    static Deadlines ofThisProcess() {
        String given = System.getProperty(GivenDeadlines.PROPERTY);
        return given == null ? USUAL : GivenDeadlines.parse(given);
    }

    /// {@return the time to wait in place of the usual one}
    Duration of(Duration usual);

    /// The same for a deadline that a test can give to a process by its name.
    default Duration of(String name, Duration usual) {
        return of(usual);
    }
}
