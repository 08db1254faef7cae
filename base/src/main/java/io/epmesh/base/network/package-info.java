/// Addresses as text, and the threads that drive sockets.
@NullMarked
package io.epmesh.base.network;

import org.jspecify.annotations.NullMarked;
