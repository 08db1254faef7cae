/// The messages between peers, and their bytes.
@NullMarked
package io.epmesh.gossip.wire;

import org.jspecify.annotations.NullMarked;
