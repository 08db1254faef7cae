/// Value types for what a peer reports about itself and its mesh, used by both the daemon and the
/// command line.
@NullMarked
package io.epmesh.api.report;

import org.jspecify.annotations.NullMarked;
