/// Connections between nodes through the relays of the mesh: their listeners, their sources, and
/// how cuts apply to them.
@NullMarked
package io.epmesh.addon.relay;

import org.jspecify.annotations.NullMarked;
