/// Which clients are served, how many and for how long, and the counts of that.
@NullMarked
package io.epmesh.epmd.admission;

import org.jspecify.annotations.NullMarked;
