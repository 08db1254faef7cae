/// The index by name that is derived from the gossiped data, and the events between two of them.
@NullMarked
package io.epmesh.names.table;

import org.jspecify.annotations.NullMarked;
