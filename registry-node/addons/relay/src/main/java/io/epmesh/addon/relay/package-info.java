/// The add-on that relays connections between nodes and applies cuts to them. It starts in
/// [io.epmesh.addon.relay.RelayAddon].
@NullMarked
package io.epmesh.addon.relay;

import org.jspecify.annotations.NullMarked;
