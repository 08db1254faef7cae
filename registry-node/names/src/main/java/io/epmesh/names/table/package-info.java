/// The name table, an index of the gossiped data by node name, and the events derived from its
/// changes.
@NullMarked
package io.epmesh.names.table;

import org.jspecify.annotations.NullMarked;
