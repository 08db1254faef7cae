/// What a peer learns through gossip: names, peers, events, and whether all peers agree.
@NullMarked
package io.epmesh.core.mesh;

import org.jspecify.annotations.NullMarked;
