/// Access control, connection limits, timeouts, and the server's counters.
@NullMarked
package io.epmesh.epmd.admission;

import org.jspecify.annotations.NullMarked;
