/// Which peers are running, and which of them are this peer's neighbours.
@NullMarked
package io.epmesh.gossip.membership;

import org.jspecify.annotations.NullMarked;
