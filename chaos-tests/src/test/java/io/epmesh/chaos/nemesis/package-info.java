/// The faults of a run, their schedule, and the cluster that they strike.
@NullMarked
package io.epmesh.chaos.nemesis;

import org.jspecify.annotations.NullMarked;
