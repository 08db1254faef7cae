/// Single-threaded executors that report failed tasks.
@NullMarked
package io.epmesh.node.tasks;

import org.jspecify.annotations.NullMarked;
