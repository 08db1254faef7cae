/// What commands and HTTP know of the relay: its calls and their client, its listings, and their
/// JSON.
@NullMarked
package io.epmesh.addon.relay.api;

import org.jspecify.annotations.NullMarked;
