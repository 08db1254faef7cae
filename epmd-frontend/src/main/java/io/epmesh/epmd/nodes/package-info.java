/// The table of this host's nodes.
@NullMarked
package io.epmesh.epmd.nodes;

import org.jspecify.annotations.NullMarked;
