/// Restart without loss: remembers this host's registrations, and decides which of them a peer
/// keeps after a restart or in place of another epmd. A registration is adopted only with proof
/// that the same node is still there; see `docs/internals/adoption.md`.
@NullMarked
package io.epmesh.core.adoption;

import org.jspecify.annotations.NullMarked;
