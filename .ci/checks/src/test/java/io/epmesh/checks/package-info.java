/// Checks of the source tree and the documents, which only `mvn -Pchecks` runs.
@NullMarked
package io.epmesh.checks;

import org.jspecify.annotations.NullMarked;
