/// Threads that own state: one kind runs tasks, the other drives sockets.
@NullMarked
package io.epmesh.base.threads;

import org.jspecify.annotations.NullMarked;
