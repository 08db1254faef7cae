/// Where a cable leads, and in which way it connects there.
@NullMarked
package io.epmesh.relay.target;

import org.jspecify.annotations.NullMarked;
