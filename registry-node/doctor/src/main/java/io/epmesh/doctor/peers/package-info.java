/// The checks of whether this peer finds the others, and agrees with them.
@NullMarked
package io.epmesh.doctor.peers;

import org.jspecify.annotations.NullMarked;
