/// Runs the table of nodes on the event loop, and carries out its effects.
@NullMarked
package io.epmesh.epmd.registry;

import org.jspecify.annotations.NullMarked;
