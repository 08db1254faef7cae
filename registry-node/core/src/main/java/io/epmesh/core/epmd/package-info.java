/// Starts the EPMD server, and connects it to the rest of the peer.
@NullMarked
package io.epmesh.core.epmd;

import org.jspecify.annotations.NullMarked;
