/// Single-threaded executors that report failed tasks.
@NullMarked
package io.epmesh.base.threads;

import org.jspecify.annotations.NullMarked;
