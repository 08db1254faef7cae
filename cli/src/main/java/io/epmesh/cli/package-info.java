/// The command line: starts a peer, or asks a running one over the mesh session. This package has
/// the list of commands, and those about the program itself. The others are grouped as in `epmesh
/// --help`, and built from the packages `command`, `terminal` and `session`.
@NullMarked
package io.epmesh.cli;

import org.jspecify.annotations.NullMarked;
