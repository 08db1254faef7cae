/// What a relay reports about its cables.
@NullMarked
package io.epmesh.addon.relay.api;

import org.jspecify.annotations.NullMarked;
