/// The side of a peer in its sessions with commands and Erlang clients.
@NullMarked
package io.epmesh.node.session.server;

import org.jspecify.annotations.NullMarked;
