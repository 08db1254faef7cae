/// The ids and values that all packages of the module share.
@NullMarked
package io.epmesh.gossip;

import org.jspecify.annotations.NullMarked;
