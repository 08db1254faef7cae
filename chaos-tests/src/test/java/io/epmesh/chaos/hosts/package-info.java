/// Hosts as network namespaces or containers, with their peers, nodes and clients.
@NullMarked
package io.epmesh.chaos.hosts;

import org.jspecify.annotations.NullMarked;
