/// Answers DNS from the names of the mesh, and configures ordinary nodes to ask.
@NullMarked
package io.epmesh.node.dns;

import org.jspecify.annotations.NullMarked;
