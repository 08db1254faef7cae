/// The results of a status query, which compares the state of other peers with this peer's.
@NullMarked
package io.epmesh.gossip.status;

import org.jspecify.annotations.NullMarked;
