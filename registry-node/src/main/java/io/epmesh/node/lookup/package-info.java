/// Resolves node names and host names, in the same way for all of the peer's interfaces.
@NullMarked
package io.epmesh.node.lookup;

import org.jspecify.annotations.NullMarked;
