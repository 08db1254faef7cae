/// Answers DNS queries from the names of the mesh, and forwards the others.
@NullMarked
package io.epmesh.addon.dns;

import org.jspecify.annotations.NullMarked;
