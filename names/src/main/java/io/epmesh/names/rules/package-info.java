/// The rules that cut or slow cables (relayed connections), their effect on each pair of nodes, and
/// their encoding. The code uses no clock, thread or I/O.
@NullMarked
package io.epmesh.names.rules;

import org.jspecify.annotations.NullMarked;
