/// The rules that cut or slow cables (relayed connections), their effect on each pair of nodes, and
/// their encoding. The code uses no clock, thread or I/O.
@NullMarked
package io.epmesh.addon.relay.rules;

import org.jspecify.annotations.NullMarked;
