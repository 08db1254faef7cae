/// The state machine that knows this host's nodes. Start with [io.epmesh.epmd.nodes.NodeTable].
@NullMarked
package io.epmesh.epmd.nodes;

import org.jspecify.annotations.NullMarked;
