/// The server side of mesh sessions, whose clients are the command line and Erlang nodes.
@NullMarked
package io.epmesh.node.session.server;

import org.jspecify.annotations.NullMarked;
