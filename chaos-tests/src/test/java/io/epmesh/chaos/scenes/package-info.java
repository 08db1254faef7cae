/// Draws scenes of hosts, names and nodes from seeds, and compares our connections in them with
/// those of plain Erlang and of the last release. `ScenesTest` has the steps, so read it first.
@NullMarked
package io.epmesh.chaos.scenes;

import org.jspecify.annotations.NullMarked;
