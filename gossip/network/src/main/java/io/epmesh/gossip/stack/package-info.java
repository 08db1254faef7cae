/// Carries gossip over a JGroups stack that the operator names, with JGroups' own transports,
/// discovery and views.
@NullMarked
package io.epmesh.gossip.stack;

import org.jspecify.annotations.NullMarked;
