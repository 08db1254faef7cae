/// What a peer reports about itself and its mesh. Commands share these values with it.
@NullMarked
package io.epmesh.node.report;

import org.jspecify.annotations.NullMarked;
