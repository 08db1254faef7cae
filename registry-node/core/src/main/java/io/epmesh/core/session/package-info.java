/// The server side of mesh sessions, whose clients are the command line and Erlang nodes.
@NullMarked
package io.epmesh.core.session;

import org.jspecify.annotations.NullMarked;
