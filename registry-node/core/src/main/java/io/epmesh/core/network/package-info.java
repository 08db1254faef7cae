/// This peer's gossip network, and the choice of its addresses.
@NullMarked
package io.epmesh.core.network;

import org.jspecify.annotations.NullMarked;
