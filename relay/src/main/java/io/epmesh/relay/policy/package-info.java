/// The callbacks through which a relay learns who opened a connection, whether to allow it, and
/// which faults to apply.
@NullMarked
package io.epmesh.relay.policy;

import org.jspecify.annotations.NullMarked;
