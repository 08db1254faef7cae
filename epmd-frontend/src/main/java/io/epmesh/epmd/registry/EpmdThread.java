package io.epmesh.epmd.registry;

import io.epmesh.base.threads.IoThread;
import io.epmesh.epmd.admission.EpmdLimits;
import io.epmesh.epmd.sockets.Transport;
import java.time.Duration;

/// The event loop `epmd`, with the table of nodes that it owns. It is created before the server
/// listens, so that nodes which registered before a restart can be restored before the first
/// lookup.
public record EpmdThread(Transport transport, IoThread group, Registry registry) {
    /// Creates the event loop and an empty table. The thread starts with its first task.
    ///
    /// @param creationFloor 32 bits: creations of names that this process has not seen start above
    ///   it. To make creations rise across restarts, pass the highest creation assigned before
    public static EpmdThread of(
            Transport transport, EpmdLimits limits, long creationFloor, NodeHost host) {
        IoThread group = transport.newThread();
        return new EpmdThread(
                transport, group, new Registry(group.next(), limits, creationFloor, host));
    }

    /// Ends the thread, unless a server that ran on it has done so.
    public void stop(Duration timeout) {
        if (!group.isShuttingDown()) {
            group.stop(registry::close, timeout);
        }
    }
}
