/// What the checks have found.
@NullMarked
package io.epmesh.doctor.report;

import org.jspecify.annotations.NullMarked;
