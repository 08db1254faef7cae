package io.epmesh.base.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.time.Duration;
import java.util.Optional;

/// Linux's counters for one TCP connection (`struct tcp_info`, since Linux 4.6).
///
/// @param idleTime the time since data last arrived, or since the connection was opened
/// @param received bytes, whether they were read or not; a FIN counts as one
public record TcpInfo(Duration idleTime, long received, boolean hasSent) {
    private static final int IPPROTO_TCP = 6;
    private static final int TCP_INFO = 11;
    private static final int TCP_LISTEN = 10;

    // Offsets in the struct, the same on all architectures.
    private static final int STATE = 0;
    private static final int LAST_DATA_RECV = 52;
    private static final int BYTES_RECEIVED = 128;
    private static final int DATA_SEGS_OUT = 156;
    private static final int SIZE = 160;

    private static final MethodHandle GETSOCKOPT =
            Libc.function(
                    "getsockopt",
                    FunctionDescriptor.of(
                            JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, ADDRESS));

    /// Reads the counters of a socket of this process; empty if it listens or is not a TCP socket.
    public static Optional<TcpInfo> of(int descriptor) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment info = arena.allocate(SIZE, Long.BYTES);
            MemorySegment size = arena.allocateFrom(JAVA_INT, SIZE);
            int error = (int) GETSOCKOPT.invokeExact(descriptor, IPPROTO_TCP, TCP_INFO, info, size);
            if (error != 0 || info.get(JAVA_BYTE, STATE) == TCP_LISTEN) {
                return Optional.empty();
            }
            return Optional.of(
                    new TcpInfo(
                            Duration.ofMillis(
                                    Integer.toUnsignedLong(info.get(JAVA_INT, LAST_DATA_RECV))),
                            info.get(JAVA_LONG, BYTES_RECEIVED),
                            info.get(JAVA_INT, DATA_SEGS_OUT) != 0));
        } catch (Throwable bug) {
            throw new AssertionError("getsockopt does not throw", bug);
        }
    }
}
