/// Wires the parts of a peer, starts them and stops them.
@NullMarked
package io.epmesh.daemon;

import org.jspecify.annotations.NullMarked;
