/// Runs a replica on threads, a disk and a network. Other modules call this package.
@NullMarked
package io.epmesh.gossip.runtime;

import org.jspecify.annotations.NullMarked;
