/// What clients do during a run, and which checkers judge it.
@NullMarked
package io.epmesh.chaos.workloads;

import org.jspecify.annotations.NullMarked;
