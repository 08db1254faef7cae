/// Names as a peer knows them: nodes, peers and mappings as immutable values. The rules for them
/// are pure: they use no clock, thread or I/O.
@NullMarked
package io.epmesh.names;

import org.jspecify.annotations.NullMarked;
