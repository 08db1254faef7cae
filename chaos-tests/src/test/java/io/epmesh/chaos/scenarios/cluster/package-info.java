/// What nodes that connect by themselves report about their cluster, and how they leave it.
@NullMarked
package io.epmesh.chaos.scenarios.cluster;

import org.jspecify.annotations.NullMarked;
