/// Finds out why this host's peer does not work or a node cannot be reached, and gives advice.
@NullMarked
package io.epmesh.doctor;

import org.jspecify.annotations.NullMarked;
