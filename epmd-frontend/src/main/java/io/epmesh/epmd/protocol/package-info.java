/// EPMD's requests and replies, their fields, and their bytes.
@NullMarked
package io.epmesh.epmd.protocol;

import org.jspecify.annotations.NullMarked;
