/// A peer in the place of epmd: registrations, restarts, takeovers and the port.
@NullMarked
package io.epmesh.chaos.scenarios.epmd;

import org.jspecify.annotations.NullMarked;
