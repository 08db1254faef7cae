/// A peer's log, as text or JSON, on standard error or in a file.
@NullMarked
package io.epmesh.core.log;

import org.jspecify.annotations.NullMarked;
