/// Queries to the operating system: sockets and their processes, addresses, and this process.
@NullMarked
package io.epmesh.base.system;

import org.jspecify.annotations.NullMarked;
