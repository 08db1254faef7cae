/// Queries to the operating system: sockets and their processes, addresses, and this process.
@NullMarked
package io.epmesh.node.kernel;

import org.jspecify.annotations.NullMarked;
