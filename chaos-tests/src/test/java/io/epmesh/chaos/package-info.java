/// The program behind `bin/chaos`: a run joins hosts, a workload and the nemesis, and has its
/// history checked and reported. The module's README describes the packages.
@NullMarked
package io.epmesh.chaos;

import org.jspecify.annotations.NullMarked;
