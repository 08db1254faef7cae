/// A peer's log, as text or JSON, on standard error or in a file.
@NullMarked
package io.epmesh.node.log;

import org.jspecify.annotations.NullMarked;
