/// Asks an Erlang node who it is, over its distribution port and without its cookie.
@NullMarked
package io.epmesh.epmd.handshake;

import org.jspecify.annotations.NullMarked;
