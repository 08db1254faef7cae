package io.epmesh.base.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;

/// The name of this host, as `hostname` prints it. `InetAddress.getLocalHost` would query DNS.
public final class HostName {
    private static final int MAX_BYTES = 256;

    private HostName() {}

    /// {@return the name, or `localhost` if the host has none}
    public static String read() {
        return read(Path.of("/proc/sys/kernel/hostname"));
    }

    /// Reads the host name from `file`, and falls back to `gethostname`. The file comes first
    /// because the first native call in a process is slow.
    static String read(Path file) {
        String name;
        try {
            name = Files.readString(file).strip();
        } catch (IOException notLinux) {
            name = gethostname();
        }
        return name.isEmpty() ? "localhost" : name;
    }

    private static String gethostname() {
        MethodHandle function =
                Libc.function("gethostname", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG));
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = arena.allocate(MAX_BYTES + 1);
            int failed = (int) function.invokeExact(name, (long) MAX_BYTES);
            return failed == 0 ? name.getString(0) : "";
        } catch (Throwable bug) {
            throw new AssertionError("gethostname does not throw", bug);
        }
    }
}
