package io.epmesh.addon.relay.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;

/// Random bytes that one thread writes and another reads, in random pieces and with random pauses.
final class SeededStream {
    private final byte[] data;
    private final FutureTask<Boolean> sent;
    private final FutureTask<Integer> received;
    private volatile boolean wasReset;

    /// @param reader the relay that reads `from`
    /// @param mayEnd the sender half-closes only after this
    SeededStream(
            Socket from,
            Relay reader,
            Socket to,
            SplittableRandom random,
            CompletableFuture<?> mayEnd) {
        data = new byte[random.nextInt(random.nextInt(8) == 0 ? 100 : 5 << 20)];
        random.nextBytes(data);
        SplittableRandom reads = random.split();
        sent = start(() -> send(from, reader, random, mayEnd));
        received = start(() -> receive(to, reads));
    }

    private static <T> FutureTask<T> start(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Thread.ofPlatform().name("stream").daemon().start(task);
        return task;
    }

    private boolean send(
            Socket socket, Relay reader, SplittableRandom random, CompletableFuture<?> mayEnd)
            throws Exception {
        int largest = random.nextInt(4) == 0 ? 256 << 10 : 10 << 10;
        try {
            for (int at = 0; at < data.length; ) {
                int size = Math.min(1 + random.nextInt(largest), data.length - at);
                socket.getOutputStream().write(data, at, size);
                at += size;
                // Wait for one iteration of the relay's loop, so that the pieces do not merge into
                // full buffers.
                Nodes.get(reader.cables());
                pause(random);
            }
            mayEnd.join();
            socket.shutdownOutput();
            return true;
        } catch (SocketException reset) {
            return false;
        }
    }

    private int receive(Socket socket, SplittableRandom random) throws IOException {
        byte[] piece = new byte[128 << 10];
        int at = 0;
        try {
            int size;
            while ((size = socket.getInputStream().read(piece, 0, random.nextInt(1, piece.length)))
                    >= 0) {
                assertThat(
                                Arrays.mismatch(
                                        piece, 0, size, data, at, Math.min(at + size, data.length)))
                        .as("the first wrong byte after %d right ones", at)
                        .isEqualTo(-1);
                at += size;
                pause(random);
            }
        } catch (SocketException reset) {
            wasReset = true;
        } catch (AssertionError wrong) {
            socket.close(); // so that the other threads end too
            throw wrong;
        }
        return at;
    }

    /// Occasionally pauses, to vary the timing. No assertion depends on the length of a pause.
    private static void pause(SplittableRandom random) {
        if (random.nextInt(200) == 0) {
            LockSupport.parkNanos(random.nextInt(20_000_000));
        }
    }

    /// Waits for the end of the stream, and fails if a wrong byte has arrived.
    boolean arrivedWhole() throws Exception {
        return received.get() == data.length;
    }

    /// Whether the sender or the receiver saw a reset. Call it after [#arrivedWhole].
    boolean wasReset() throws Exception {
        return !sent.get() || wasReset;
    }
}
