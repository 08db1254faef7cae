/// The calls of a session with their bytes (`docs/internals/mesh-protocol.md`), and the blocking
/// client with which commands ask a peer.
@NullMarked
package io.epmesh.api.session;

import org.jspecify.annotations.NullMarked;
