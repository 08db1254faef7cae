/// Finds the addresses where peers may be, and decides which of them to try.
@NullMarked
package io.epmesh.gossip.discovery;

import org.jspecify.annotations.NullMarked;
