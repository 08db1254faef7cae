/// The entries that each peer owns, and the copies that the others hold.
@NullMarked
package io.epmesh.gossip.entries;

import org.jspecify.annotations.NullMarked;
