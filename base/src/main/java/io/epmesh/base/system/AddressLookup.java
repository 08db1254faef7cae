package io.epmesh.base.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.epmesh.base.network.Addresses;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Performs forward and reverse lookups with the system's resolver, and distinguishes "no such
/// name" from a resolver failure. `InetAddress` shows that difference only in an exception message,
/// which libc localizes and Java's negative cache discards. Thread-safe.
public final class AddressLookup {
    /// Whether to call libc directly. That requires Linux, because the struct layouts below are
    /// those of 64-bit Linux. It also requires that `jdk.net.hosts.file` is not set, because that
    /// property tells Java to use a file instead of the system's resolver.
    private static final boolean USES_LIBC =
            System.getProperty("os.name", "").equals("Linux")
                    && System.getProperty("jdk.net.hosts.file") == null;

    private AddressLookup() {}

    /// Resolves a host name. Blocks until the resolver answers or gives up.
    ///
    /// @return the IPv4 and IPv6 addresses; an empty list if the name does not exist; an empty
    ///   `Optional` if the resolver failed
    public static Optional<List<InetAddress>> of(String name) {
        if (USES_LIBC) {
            return Getaddrinfo.call(name);
        }
        try {
            return Optional.of(List.of(InetAddress.getAllByName(name)));
        } catch (UnknownHostException _) {
            return Optional.of(List.of());
        }
    }

    /// Finds the name of an address. Blocks like [#of].
    ///
    /// @return a list with one name; an empty list if the address has no name; an empty `Optional`
    ///   if the resolver failed
    public static Optional<List<String>> namesOf(InetAddress address) {
        if (USES_LIBC) {
            return Getnameinfo.call(address);
        }
        // An InetAddress caches its canonical name, so use a new one.
        String name = InetAddress.ofLiteral(address.getHostAddress()).getCanonicalHostName();
        return Optional.of(Addresses.parse(name).isEmpty() ? List.of(name) : List.of());
    }

    private static final class Getnameinfo {
        private static final short AF_INET = 2;
        private static final short AF_INET6 = 10;
        private static final int SOCKADDR_IN6_BYTES = 28;
        private static final int NI_MAXHOST = 1_025;
        private static final int NI_NAMEREQD = 8;

        private static final MethodHandle GET =
                Libc.function(
                        "getnameinfo",
                        FunctionDescriptor.of(
                                JAVA_INT, ADDRESS, JAVA_INT, ADDRESS, JAVA_INT, ADDRESS, JAVA_INT,
                                JAVA_INT));

        static Optional<List<String>> call(InetAddress address) {
            boolean isV4 = address instanceof Inet4Address;
            int length = isV4 ? Getaddrinfo.SOCKADDR_IN_BYTES : SOCKADDR_IN6_BYTES;
            try (Arena arena = Arena.ofConfined()) {
                MemorySegment socket = arena.allocate(length, Integer.BYTES);
                socket.set(JAVA_SHORT, 0, isV4 ? AF_INET : AF_INET6);
                socket.asSlice(isV4 ? 4 : 8).copyFrom(MemorySegment.ofArray(address.getAddress()));
                MemorySegment name = arena.allocate(NI_MAXHOST);
                int error =
                        (int)
                                GET.invokeExact(
                                        socket,
                                        length,
                                        name,
                                        NI_MAXHOST,
                                        MemorySegment.NULL,
                                        0,
                                        NI_NAMEREQD);
                if (error == 0) {
                    return Optional.of(List.of(name.getString(0)));
                }
                return Getaddrinfo.NO_SUCH_NAME.contains(error)
                        ? Optional.of(List.of())
                        : Optional.empty();
            } catch (Throwable bug) {
                throw new AssertionError("getnameinfo does not throw", bug);
            }
        }
    }

    /// A class of its own, so that the functions are linked only when they are needed.
    private static final class Getaddrinfo {
        /// `EAI_NONAME` and `EAI_NODATA`.
        private static final Set<Integer> NO_SUCH_NAME = Set.of(-2, -5);

        // The size and the field offsets of struct addrinfo.
        private static final int INFO_BYTES = 48;
        private static final int ADDRESS_LENGTH_AT = 16;
        private static final int ADDRESS_AT = 24;
        private static final int NEXT_AT = 40;

        private static final int SOCKADDR_IN_BYTES = 16;

        private static final MethodHandle GET =
                Libc.function(
                        "getaddrinfo",
                        FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS, ADDRESS));
        private static final MethodHandle FREE =
                Libc.function("freeaddrinfo", FunctionDescriptor.ofVoid(ADDRESS));

        static Optional<List<InetAddress>> call(String name) {
            try (Arena arena = Arena.ofConfined()) {
                // Pass zeroed hints. With null hints, glibc omits the results of any address family
                // in which this host has no address.
                MemorySegment hints = arena.allocate(INFO_BYTES, Long.BYTES);
                MemorySegment list = arena.allocate(ADDRESS);
                MemorySegment host = arena.allocateFrom(name);
                int error = (int) GET.invokeExact(host, MemorySegment.NULL, hints, list);
                if (error != 0) {
                    return NO_SUCH_NAME.contains(error) ? Optional.of(List.of()) : Optional.empty();
                }
                try {
                    return Optional.of(addresses(list.get(ADDRESS, 0)));
                } finally {
                    FREE.invokeExact(list.get(ADDRESS, 0));
                }
            } catch (Throwable bug) {
                throw new AssertionError("getaddrinfo does not throw", bug);
            }
        }

        /// Reads the linked list that `getaddrinfo` returns. Duplicates are removed, because the
        /// list repeats each address for each socket type.
        @SuppressWarnings("restricted") // reinterpret is given the real sizes of the C structs
        private static List<InetAddress> addresses(MemorySegment first)
                throws UnknownHostException {
            List<InetAddress> addresses = new ArrayList<>();
            for (MemorySegment next = first; next.address() != 0; ) {
                MemorySegment info = next.reinterpret(INFO_BYTES);
                int length = info.get(JAVA_INT, ADDRESS_LENGTH_AT);
                MemorySegment socket = info.get(ADDRESS, ADDRESS_AT).reinterpret(length);
                MemorySegment bytes =
                        length == SOCKADDR_IN_BYTES ? socket.asSlice(4, 4) : socket.asSlice(8, 16);
                addresses.add(InetAddress.getByAddress(bytes.toArray(JAVA_BYTE)));
                next = info.get(ADDRESS, NEXT_AT);
            }
            return addresses.stream().distinct().toList();
        }
    }
}
