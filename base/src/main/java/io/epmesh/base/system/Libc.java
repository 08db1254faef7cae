package io.epmesh.base.system;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/// Functions of the C library, for what Java cannot do.
public final class Libc {
    private Libc() {}

    /// Links a function of the C library.
    // Restricted, since a wrong signature would crash the JVM. Callers follow the man pages.
    @SuppressWarnings("restricted")
    public static MethodHandle function(
            String name, FunctionDescriptor signature, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
    }
}
