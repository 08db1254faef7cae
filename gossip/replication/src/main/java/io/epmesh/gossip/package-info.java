/// The module's public types: ids, keys, versions, snapshots and the interface to the network.
@NullMarked
package io.epmesh.gossip;

import org.jspecify.annotations.NullMarked;
