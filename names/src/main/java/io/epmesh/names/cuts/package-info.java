/// Cuts between nodes: the orders, their effect on each pair of nodes, and how they are encoded.
/// Pure.
@NullMarked
package io.epmesh.names.cuts;

import org.jspecify.annotations.NullMarked;
