/// What a relay asks its peer about a cable: who has opened it, and how to treat it.
@NullMarked
package io.epmesh.relay.policy;

import org.jspecify.annotations.NullMarked;
