/// Files that the peer keeps for nodes and for its next start, and cannot write.
@NullMarked
package io.epmesh.node.disk;

import org.jspecify.annotations.NullMarked;
