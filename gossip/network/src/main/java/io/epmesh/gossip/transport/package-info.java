/// Connections between peers: the hello, TLS and the mesh's keys.
@NullMarked
package io.epmesh.gossip.transport;

import org.jspecify.annotations.NullMarked;
