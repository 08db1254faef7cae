/// Where a cable leads, and in which way it connects there.
@NullMarked
package io.epmesh.relay.destination;

import org.jspecify.annotations.NullMarked;
