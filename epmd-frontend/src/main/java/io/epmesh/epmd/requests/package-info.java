/// The handlers that answer a connection's request, or hand the connection over.
@NullMarked
package io.epmesh.epmd.requests;

import org.jspecify.annotations.NullMarked;
