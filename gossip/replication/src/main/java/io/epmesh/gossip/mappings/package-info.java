/// The observed-remove map that any peer may write.
@NullMarked
package io.epmesh.gossip.mappings;

import org.jspecify.annotations.NullMarked;
