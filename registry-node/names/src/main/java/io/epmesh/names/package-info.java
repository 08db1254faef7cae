/// Immutable values that describe nodes, peers and mappings. The code in this package is pure: it
/// uses no clock, thread or I/O.
@NullMarked
package io.epmesh.names;

import org.jspecify.annotations.NullMarked;
