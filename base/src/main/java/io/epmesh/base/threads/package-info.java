/// Single-threaded executors for tasks and for socket I/O, with rate limiting and timeouts.
@NullMarked
package io.epmesh.base.threads;

import org.jspecify.annotations.NullMarked;
