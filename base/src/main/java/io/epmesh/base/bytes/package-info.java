/// Byte strings.
@NullMarked
package io.epmesh.base.bytes;

import org.jspecify.annotations.NullMarked;
