/// The commands that find nodes.
@NullMarked
package io.epmesh.cli.nodes;

import org.jspecify.annotations.NullMarked;
