/// The blocking client with which commands ask a peer.
@NullMarked
package io.epmesh.node.session.client;

import org.jspecify.annotations.NullMarked;
