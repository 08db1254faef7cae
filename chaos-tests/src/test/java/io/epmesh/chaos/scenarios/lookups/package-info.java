/// How nodes find hosts, registered nodes and mapped nodes.
@NullMarked
package io.epmesh.chaos.scenarios.lookups;

import org.jspecify.annotations.NullMarked;
