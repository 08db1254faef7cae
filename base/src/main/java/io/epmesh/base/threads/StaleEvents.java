package io.epmesh.base.threads;

import io.netty.channel.IoEvent;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.unix.FileDescriptor;

/// Keeps the events of a closed socket from reaching a new socket with the same descriptor.
/// Confined to the event loop.
///
/// Netty fetches a batch of events from epoll, and finds each event's socket by its descriptor. If
/// the handler of one event closes a socket and opens another, a later event of that batch goes to
/// the new socket. A hang-up then ends the new socket's connection attempt. A socket that was
/// registered during a batch can have no event of its own in it, so this class drops such events.
final class StaleEvents {
    private long batch;

    /// Must be called before the loop fetches events.
    void nextBatch() {
        batch++;
    }

    /// Returns a handle for a new socket that ignores the rest of the current batch.
    EpollIoHandle filter(EpollIoHandle socket) {
        return new Filtered(socket);
    }

    @SuppressWarnings("try") // Netty declares that close() throws any Exception
    private final class Filtered implements EpollIoHandle {
        private final EpollIoHandle socket;
        private final long registeredIn = batch;

        Filtered(EpollIoHandle socket) {
            this.socket = socket;
        }

        @Override
        public void handle(IoRegistration registration, IoEvent event) {
            if (batch != registeredIn) {
                socket.handle(registration, event);
            }
        }

        @Override
        public FileDescriptor fd() {
            return socket.fd();
        }

        @Override
        public void registered() {
            socket.registered();
        }

        @Override
        public void unregistered() {
            socket.unregistered();
        }

        @Override
        public void close() throws Exception {
            socket.close();
        }
    }
}
