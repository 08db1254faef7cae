/// Peers that join, leave, fail or fall behind.
@NullMarked
package io.epmesh.chaos.scenarios.mesh;

import org.jspecify.annotations.NullMarked;
