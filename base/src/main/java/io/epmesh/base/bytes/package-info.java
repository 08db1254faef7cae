/// Byte strings, and the fields of binary formats.
@NullMarked
package io.epmesh.base.bytes;

import org.jspecify.annotations.NullMarked;
