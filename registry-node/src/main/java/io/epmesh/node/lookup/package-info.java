/// Decides where a lookup leads, whichever way it was asked. It does no I/O.
@NullMarked
package io.epmesh.node.lookup;

import org.jspecify.annotations.NullMarked;
