package io.epmesh.core.adoption;

import io.epmesh.base.system.Libc;
import io.epmesh.base.system.TcpInfo;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Optional;
import java.util.OptionalInt;

/// Another process of this host, held by a descriptor (`pidfd_open`, Linux 5.3), so that its id
/// cannot be reused in the meantime. A suspended process resumes when this is closed or the JVM
/// exits, except after a SIGKILL. For one thread.
final class ForeignProcess implements AutoCloseable {
    static final int SIGKILL = 9;
    static final int SIGCONT = 18;
    static final int SIGSTOP = 19;

    // System calls, with the same numbers on all architectures.
    private static final long PIDFD_SEND_SIGNAL = 424;
    private static final long PIDFD_OPEN = 434;
    private static final long PIDFD_GETFD = 438;

    private static final MethodHandle SYSCALL =
            Libc.function(
                    "syscall",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG),
                    Linker.Option.firstVariadicArg(1));
    private static final MethodHandle CLOSE =
            Libc.function(
                    "close", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));

    private final int descriptor;
    private final Thread atExit = Thread.ofPlatform().unstarted(this::release);
    private boolean released; // guarded by this

    private ForeignProcess(int descriptor) {
        this.descriptor = descriptor;
    }

    /// The process with this id; empty if there is none, or the system has no such call.
    static Optional<ForeignProcess> open(long pid) {
        long descriptor = syscall(PIDFD_OPEN, pid, 0, 0);
        if (descriptor < 0) {
            return Optional.empty();
        }
        ForeignProcess process = new ForeignProcess((int) descriptor);
        Runtime.getRuntime().addShutdownHook(process.atExit);
        return Optional.of(process);
    }

    /// Copies a descriptor of the other process into this process. Empty if that is not possible:
    /// it needs Linux 5.6, and permission to trace the process.
    OptionalInt copy(int foreignDescriptor) {
        long copy = syscall(PIDFD_GETFD, descriptor, foreignDescriptor, 0);
        return copy < 0 ? OptionalInt.empty() : OptionalInt.of((int) copy);
    }

    /// The TCP counters of a socket of the other process; empty if the descriptor is not a TCP
    /// connection.
    Optional<TcpInfo> connection(int foreignDescriptor) {
        OptionalInt copy = copy(foreignDescriptor);
        if (copy.isEmpty()) {
            return Optional.empty();
        }
        try {
            return TcpInfo.of(copy.getAsInt());
        } finally {
            close(copy.getAsInt());
        }
    }

    /// Whether the signal was sent.
    synchronized boolean signal(int number) {
        return !released && syscall(PIDFD_SEND_SIGNAL, descriptor, number, 0) == 0;
    }

    private synchronized void release() {
        boolean _ = signal(SIGCONT);
        released = true;
    }

    /// Closes a descriptor of this process.
    static void close(int own) {
        try {
            int _ = (int) CLOSE.invokeExact(own);
        } catch (Throwable bug) {
            throw new AssertionError("close does not throw", bug);
        }
    }

    @Override
    public void close() {
        release();
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException _) {
            return; // the JVM is exiting, which closes the descriptor
        }
        close(descriptor);
    }

    private static long syscall(long number, long first, long second, long third) {
        try {
            return (long) SYSCALL.invokeExact(number, first, second, third, 0L);
        } catch (Throwable bug) {
            throw new AssertionError("syscall does not throw", bug);
        }
    }
}
