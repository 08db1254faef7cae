/// The rules that cut or slow cables, their effect on each pair of nodes, and how they are encoded.
/// Pure.
@NullMarked
package io.epmesh.names.rules;

import org.jspecify.annotations.NullMarked;
