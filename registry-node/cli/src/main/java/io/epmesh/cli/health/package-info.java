/// The commands that check the mesh.
@NullMarked
package io.epmesh.cli.health;

import org.jspecify.annotations.NullMarked;
