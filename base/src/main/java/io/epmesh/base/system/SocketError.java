package io.epmesh.base.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;

/// Socket errors that can be recognized only by the exception's message, because Java exposes no
/// errno and uses one exception class for several errors. On Linux the C library localizes the
/// message, so the message is also compared with the result of `strerror`.
public enum SocketError {
    ADDRESS_IN_USE(98, "in use"),
    ADDRESS_NOT_AVAILABLE(99, "assign requested address"),
    CONNECTION_REFUSED(111, "refused");

    private final int linuxNumber;
    private final String english;

    SocketError(int linuxNumber, String english) {
        this.linuxNumber = linuxNumber;
        this.english = english;
    }

    /// {@return whether the message of an exception of this process reports this error}
    public boolean isIn(String message) {
        return message.contains(english)
                || (System.getProperty("os.name", "").equals("Linux")
                        && message.contains(Strerror.call(linuxNumber)));
    }

    /// A class of its own, so that the function is linked only when it is needed.
    private static final class Strerror {
        private static final MethodHandle GET =
                Libc.function("strerror", FunctionDescriptor.of(ADDRESS, JAVA_INT));

        @SuppressWarnings("restricted") // the text ends with a NUL
        static String call(int number) {
            try {
                MemorySegment text = (MemorySegment) GET.invokeExact(number);
                byte[] bytes =
                        text.reinterpret(Integer.MAX_VALUE)
                                .getString(0, ISO_8859_1)
                                .getBytes(ISO_8859_1);
                return new String(
                        bytes, Charset.forName(System.getProperty("native.encoding"), UTF_8));
            } catch (Throwable bug) {
                throw new AssertionError("strerror does not throw", bug);
            }
        }
    }
}
