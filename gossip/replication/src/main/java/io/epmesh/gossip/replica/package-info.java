/// The protocol as a step function: events go in, packets and snapshots come out.
@NullMarked
package io.epmesh.gossip.replica;

import org.jspecify.annotations.NullMarked;
