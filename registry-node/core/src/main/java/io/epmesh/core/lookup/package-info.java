/// Resolves node names and host names, in the same way for all of the peer's interfaces.
@NullMarked
package io.epmesh.core.lookup;

import org.jspecify.annotations.NullMarked;
