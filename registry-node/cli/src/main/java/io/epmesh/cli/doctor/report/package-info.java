/// What the checks have found.
@NullMarked
package io.epmesh.cli.doctor.report;

import org.jspecify.annotations.NullMarked;
