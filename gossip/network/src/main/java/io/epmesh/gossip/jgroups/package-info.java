/// Carries gossip over JGroups: best-effort messages, and hints that a peer has failed.
@NullMarked
package io.epmesh.gossip.jgroups;

import org.jspecify.annotations.NullMarked;
