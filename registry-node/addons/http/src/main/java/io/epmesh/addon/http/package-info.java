/// The HTTP interface of a peer: the mesh as JSON and as a page, its events, and the health of the
/// peer.
@NullMarked
package io.epmesh.addon.http;

import org.jspecify.annotations.NullMarked;
