/// Runs the commands of the manual as they are printed.
@NullMarked
package io.epmesh.chaos.manual;

import org.jspecify.annotations.NullMarked;
