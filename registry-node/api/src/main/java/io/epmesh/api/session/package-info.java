/// The messages of a session, and their bytes: see `docs/internals/mesh-protocol.md`.
@NullMarked
package io.epmesh.api.session;

import org.jspecify.annotations.NullMarked;
