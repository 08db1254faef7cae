package io.epmesh.epmd.sockets;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.epmesh.base.system.Libc;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;

/// Sets the flags of a descriptor that this process inherited, on Linux.
///
/// systemd passes blocking sockets unless the unit says `NonBlocking=yes`, and accepting on one
/// blocks the event loop. Neither Java nor Netty can change that, so this calls `fcntl`.
final class DescriptorFlags {
    private static final int F_GETFL = 3;
    private static final int F_SETFL = 4;
    private static final int O_NONBLOCK = 04000;
    private static final String FLAGS = "flags:";

    private DescriptorFlags() {}

    /// Makes a descriptor non-blocking.
    ///
    /// @return whether that succeeded; false if the descriptor is not open
    static boolean prepareForEventLoop(int descriptor) {
        // Check `/proc` first, because the JVM's first foreign call takes longer than the rest of
        // the socket's setup. FD_CLOEXEC need not be set: the JDK passes no descriptor on to a
        // child.
        return isNonBlocking(descriptor) || makeNonBlocking(descriptor);
    }

    /// Reads the descriptor's flags from `/proc/self/fdinfo`, which has them in octal after
    /// "flags:".
    private static boolean isNonBlocking(int descriptor) {
        try {
            for (String line : Files.readAllLines(Path.of("/proc/self/fdinfo/" + descriptor))) {
                if (line.startsWith(FLAGS)) {
                    int flags = Integer.parseInt(line.substring(FLAGS.length()).strip(), 8);
                    return (flags & O_NONBLOCK) != 0;
                }
            }
            return false;
        } catch (IOException notShown) {
            return false;
        }
    }

    private static boolean makeNonBlocking(int descriptor) {
        int flags = fcntl(descriptor, F_GETFL, 0);
        return flags >= 0 && fcntl(descriptor, F_SETFL, flags | O_NONBLOCK) == 0;
    }

    private static int fcntl(int descriptor, int command, int argument) {
        MethodHandle call =
                Libc.function(
                        "fcntl",
                        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
                        Linker.Option.firstVariadicArg(2));
        try {
            return (int) call.invokeExact(descriptor, command, argument);
        } catch (Throwable bug) {
            throw new AssertionError("fcntl does not throw", bug);
        }
    }
}
