/// Starts and closes the core and the add-ons of a peer.
@NullMarked
package io.epmesh.daemon;

import org.jspecify.annotations.NullMarked;
