package io.epmesh.api.session;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Limits each read to the time left, so that a slow peer cannot extend the deadline.
final class DeadlineStream extends InputStream {
    private final Socket socket;
    private final InputStream socketStream;
    private final Supplier<Optional<Long>> deadline;
    private final LongSupplier nanoTime;

    /// @param deadline in nanoseconds of `nanoTime`; empty: none
    DeadlineStream(Socket socket, Supplier<Optional<Long>> deadline, LongSupplier nanoTime)
            throws IOException {
        this.socket = socket;
        this.socketStream = socket.getInputStream();
        this.deadline = deadline;
        this.nanoTime = nanoTime;
    }

    /// Milliseconds until a deadline, at least 1.
    static int remaining(long deadline, LongSupplier nanoTime) throws SocketTimeoutException {
        long millis = (deadline - nanoTime.getAsLong()) / 1_000_000;
        if (millis <= 0) {
            throw new SocketTimeoutException("timed out");
        }
        return (int) millis;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        Optional<Long> until = deadline.get();
        socket.setSoTimeout(until.isPresent() ? remaining(until.get(), nanoTime) : 0);
        return socketStream.read(bytes, offset, length);
    }
}
