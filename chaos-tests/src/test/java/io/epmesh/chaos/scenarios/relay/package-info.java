/// Connections through the relay: cuts, containers and remote access.
@NullMarked
package io.epmesh.chaos.scenarios.relay;

import org.jspecify.annotations.NullMarked;
