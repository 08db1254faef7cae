/// Answers DNS queries from the names of the mesh, and writes the resolver files for ordinary
/// nodes.
@NullMarked
package io.epmesh.node.dns;

import org.jspecify.annotations.NullMarked;
