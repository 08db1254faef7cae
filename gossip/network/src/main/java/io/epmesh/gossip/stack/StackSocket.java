package io.epmesh.gossip.stack;

import io.epmesh.gossip.transport.DialFailure;
import io.epmesh.gossip.transport.MeshKey;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// A connection of a stack: TCP, with TLS inside if the mesh has a key. JGroups reads it on one
/// thread, and writes it on others.
///
/// JGroups gets this instead of an `SSLSocket` for three reasons. It would wait forever for a
/// handshake, it does not say why a dial has failed, and closing an `SSLSocket` can block.
final class StackSocket extends Socket {
    /// The TLS handshake timeout, the same as in the default stack. With a shorter timeout, most
    /// handshakes fail on busy hosts.
    private static final int HANDSHAKE_MILLIS = 30_000;

    private final StackSockets sockets;
    private volatile @Nullable SSLSocket tls;
    private volatile boolean isSecured;

    /// The dialled address, until the first byte arrives from it. Null afterwards, and for incoming
    /// connections.
    private volatile @Nullable InetSocketAddress unanswered;

    /// The thread that reads this socket. A close on that thread means that a read has failed,
    /// which may count as a failed dial. A close on any other thread is a local decision, and is
    /// not reported.
    private volatile @Nullable Thread reader;

    StackSocket(StackSockets sockets) {
        this.sockets = sockets;
    }

    @Override
    public void connect(SocketAddress endpoint, int timeout) throws IOException {
        InetSocketAddress to = (InetSocketAddress) endpoint;
        sockets.dialling(to);
        DialFailure.Step step = DialFailure.Step.CONNECT;
        try {
            super.connect(to, timeout);
            step = DialFailure.Step.TLS;
            secure(Side.CALLER);
            unanswered = to;
        } catch (IOException e) {
            close();
            sockets.failed(to, step, e);
            throw e;
        }
    }

    /// Which end of a connection this is.
    enum Side {
        CALLER,
        CALLED
    }

    /// Runs the mutual TLS handshake, if the mesh has a key. JGroups gets no stream before this
    /// method has returned.
    void secure(Side side) throws IOException {
        Optional<SSLSocketFactory> factory = sockets.opened(this);
        if (factory.isPresent()) {
            setTcpNoDelay(true);
            setSoTimeout(HANDSHAKE_MILLIS);
            // The SSLSocket fetches this socket's streams here. It gets the raw streams, because
            // the field tls is still null.
            SSLSocket layered = (SSLSocket) factory.get().createSocket(this, null, getPort(), true);
            layered.setUseClientMode(side == Side.CALLER);
            MeshKey.restrict(layered);
            layered.startHandshake();
            tls = layered;
        }
        setSoTimeout(sockets.silenceMillis());
        isSecured = true;
    }

    @Override
    public InputStream getInputStream() throws IOException {
        SSLSocket layered = tls;
        InputStream in = layered == null ? super.getInputStream() : layered.getInputStream();
        return isSecured ? new Watched(in) : in;
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        SSLSocket layered = tls;
        return layered == null ? super.getOutputStream() : layered.getOutputStream();
    }

    @Override
    public void close() throws IOException {
        if (!Thread.currentThread().equals(reader)) {
            unanswered = null;
        }
        sockets.closed(this);
        super.close();
    }

    /// Reports whether a dial was answered. A failed read closes the socket, which frees the
    /// threads that are stuck in a write.
    private final class Watched extends InputStream {
        private final InputStream in;

        Watched(InputStream in) {
            this.in = in;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            reader = Thread.currentThread();
            try {
                int count = in.read(into, offset, length);
                InetSocketAddress dialled = unanswered;
                if (dialled != null && count < 0) {
                    throw new EOFException();
                } else if (dialled != null) {
                    unanswered = null;
                    sockets.answered(dialled, StackSocket.this);
                }
                return count;
            } catch (IOException e) {
                StackSocket.this.close();
                InetSocketAddress dialled = unanswered;
                if (dialled != null) {
                    unanswered = null;
                    sockets.failed(dialled, DialFailure.Step.ANSWER, e);
                }
                throw e;
            }
        }
    }
}
