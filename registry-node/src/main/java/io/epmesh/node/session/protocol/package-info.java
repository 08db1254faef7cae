/// The messages of a session, and their bytes: see `docs/internals/mesh-protocol.md`.
@NullMarked
package io.epmesh.node.session.protocol;

import org.jspecify.annotations.NullMarked;
