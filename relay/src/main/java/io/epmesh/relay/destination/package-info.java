/// The destination of a relayed connection, and whether the connection is plain or resumable.
@NullMarked
package io.epmesh.relay.destination;

import org.jspecify.annotations.NullMarked;
