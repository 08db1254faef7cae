/// What a relay reports about its cables.
@NullMarked
package io.epmesh.relay.listing;

import org.jspecify.annotations.NullMarked;
