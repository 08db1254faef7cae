/// What the server needs from the operating system and its service manager.
@NullMarked
package io.epmesh.epmd.sockets;

import org.jspecify.annotations.NullMarked;
