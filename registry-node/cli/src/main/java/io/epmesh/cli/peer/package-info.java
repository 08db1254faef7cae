/// The commands that run a peer, and those that remove one.
@NullMarked
package io.epmesh.cli.peer;

import org.jspecify.annotations.NullMarked;
