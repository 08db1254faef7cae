/// Decides where a lookup leads, whichever way it was asked, and where a host is.
@NullMarked
package io.epmesh.node.lookup;

import org.jspecify.annotations.NullMarked;
