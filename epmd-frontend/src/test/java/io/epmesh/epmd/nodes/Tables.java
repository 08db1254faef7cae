package io.epmesh.epmd.nodes;

import java.time.InstantSource;

/// Creates tables of registrations for tests.
public final class Tables {
    private Tables() {}

    /// A table that counts every source as this host.
    public static Registrations local(InstantSource clock, int capacity, long creationFloor) {
        return new Registrations(
                clock, capacity, creationFloor, new SourceShares(1, 1), _ -> false);
    }
}
