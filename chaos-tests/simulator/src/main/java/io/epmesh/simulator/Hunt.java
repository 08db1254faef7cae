package io.epmesh.simulator;

import io.epmesh.simulator.SeedRun.Mode;
import io.epmesh.simulator.SeedRun.Recipe;
import java.util.Optional;

/// Runs seeds until one fails, and prints that seed. `bin/mutants` uses this to check that
/// deliberate bugs in the replication are found. Exit code 0: a seed failed; 1: all passed.
final class Hunt {
    private Hunt() {}

    /// Runs the seeds from 1 up.
    public static void main(String[] args) {
        long last = Long.parseLong(args[0]);
        for (long seed = 1; seed <= last; seed++) {
            Mode mode = seed % 4 == 0 ? Mode.LIVENESS : Mode.SAFETY;
            Optional<Violation> violation =
                    SeedRun.of(new Recipe(seed, 0, mode, Optional.empty())).violation();
            if (violation.isPresent()) {
                System.out.println("seed " + seed + ", " + violation.get().invariant());
                return;
            }
        }
        System.out.println("held for all " + last + " seeds");
        System.exit(1);
    }
}
