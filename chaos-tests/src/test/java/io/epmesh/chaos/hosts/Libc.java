package io.epmesh.chaos.hosts;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;

/// Calls functions of Linux's C library that take up to three integers or pointers and return an
/// integer. On 64-bit Linux all such arguments are passed alike, so one signature serves them all.
final class Libc {
    private static final int EINTR = 4;
    private static final Linker LINKER = Linker.nativeLinker();
    private static final MemoryLayout CAPTURED = Linker.Option.captureStateLayout();
    private static final long ERRNO_OFFSET =
            CAPTURED.byteOffset(MemoryLayout.PathElement.groupElement("errno"));

    @SuppressWarnings("restricted")
    private static final MethodHandle CALL =
            LINKER.downcallHandle(
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG),
                    Linker.Option.captureCallState("errno"));

    private Libc() {}

    /// Calls a function, and repeats the call if a signal interrupts it.
    ///
    /// @throws IllegalStateException if the function fails
    static int call(String function, long... arguments) {
        MemorySegment address = LINKER.defaultLookup().findOrThrow(function);
        long[] all = Arrays.copyOf(arguments, 3);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(CAPTURED);
            while (true) {
                int result = (int) CALL.invokeExact(address, state, all[0], all[1], all[2]);
                int errno = state.get(ValueLayout.JAVA_INT, ERRNO_OFFSET);
                if (result >= 0) {
                    return result;
                }
                if (errno != EINTR) {
                    throw new IllegalStateException("%s: errno %d".formatted(function, errno));
                }
            }
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
    }

    /// Opens a file, and returns its descriptor.
    static int open(String path, int flags) {
        try (Arena arena = Arena.ofConfined()) {
            return call("open", arena.allocateFrom(path).address(), flags);
        } catch (IllegalStateException e) {
            throw new IllegalStateException(path + ": " + e.getMessage(), e);
        }
    }
}
