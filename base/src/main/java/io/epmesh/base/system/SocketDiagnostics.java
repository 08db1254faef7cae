package io.epmesh.base.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;

/// Queries Linux for one TCP socket through `sock_diag(7)`. This needs no privileges, and the cost
/// does not depend on how many sockets the host has. Thread-safe.
///
/// ```
/// header:  | length 32 | type 16 | flags 16 | sequence 32 | sender 32 |
/// id:      | local port 16 | remote port 16 | local 128 | remote 128 | interface 32 | cookie 64 |
/// request: | header | family 8 | protocol 8 | unused 16 | states 32 | id |
/// reply:   | header | family 8 | state 8 | 16 | id | 96 | user 32 | inode 32 | attributes |
/// ```
///
/// Ports and addresses are big-endian. Other numbers are in the machine's order.
final class SocketDiagnostics {
    private static final int AF_INET = 2;
    private static final int AF_INET6 = 10;
    private static final int AF_NETLINK = 16;
    private static final int SOCK_RAW = 3;
    private static final int NETLINK_SOCK_DIAG = 4;
    private static final int MSG_DONTWAIT = 0x40;
    private static final short SOCK_DIAG_BY_FAMILY = 20;
    private static final short NLM_F_REQUEST = 1;
    private static final short INET_DIAG_CGROUP_ID = 21;
    private static final byte IPPROTO_TCP = 6;
    private static final byte TCP_ESTABLISHED = 1;
    private static final byte TCP_LISTEN = 10;
    private static final int ANY = -1;

    private static final int ADDRESS_BYTES = 16;
    private static final int REQUEST_BYTES = 72;
    private static final int REPLY_BYTES = 1_024;
    private static final int TYPE_OFFSET = 4;
    private static final int STATE_OFFSET = 17;
    private static final int USER_OFFSET = 80;
    private static final int INODE_OFFSET = 84;
    private static final int ATTRIBUTES_OFFSET = 88;

    private static final FunctionDescriptor TRANSFER =
            FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT);
    private static final MethodHandle SOCKET =
            Libc.function("socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
    private static final MethodHandle SEND = Libc.function("send", TRANSFER);
    private static final MethodHandle RECV = Libc.function("recv", TRANSFER);
    private static final MethodHandle CLOSE =
            Libc.function("close", FunctionDescriptor.ofVoid(JAVA_INT));

    /// A socket, and the user and control group of the process that created it.
    ///
    /// @param controlGroup empty before Linux 5.8
    record Entry(long inode, int user, OptionalLong controlGroup) {
        boolean hasSameCreator(Entry other) {
            return user == other.user && controlGroup.equals(other.controlGroup);
        }
    }

    private SocketDiagnostics() {}

    /// The socket at one end of a connection; empty if there is none or the kernel does not say.
    static Optional<Entry> connected(InetSocketAddress local, InetSocketAddress remote) {
        return query(local, remote, TCP_ESTABLISHED);
    }

    /// The socket that listens at an address; empty if there is none or the kernel does not say.
    static Optional<Entry> listening(InetSocketAddress local) {
        return query(local, new InetSocketAddress(local.getAddress(), 0), TCP_LISTEN);
    }

    private static Optional<Entry> query(
            InetSocketAddress local, InetSocketAddress remote, byte state) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment memory = arena.allocate(REPLY_BYTES, Long.BYTES);
            request(memory.asByteBuffer().order(ByteOrder.nativeOrder()), local, remote);
            long size = exchange(memory);
            ByteBuffer reply = memory.asByteBuffer().order(ByteOrder.nativeOrder());
            return size >= ATTRIBUTES_OFFSET
                            && reply.getShort(TYPE_OFFSET) == SOCK_DIAG_BY_FAMILY
                            && reply.get(STATE_OFFSET) == state
                    ? Optional.of(
                            new Entry(
                                    Integer.toUnsignedLong(reply.getInt(INODE_OFFSET)),
                                    reply.getInt(USER_OFFSET),
                                    controlGroup(reply.limit((int) size))))
                    : Optional.empty();
        }
    }

    private static void request(ByteBuffer out, InetSocketAddress local, InetSocketAddress remote) {
        int family = local.getAddress() instanceof Inet6Address ? AF_INET6 : AF_INET;
        out.putInt(REQUEST_BYTES).putShort(SOCK_DIAG_BY_FAMILY).putShort(NLM_F_REQUEST).putLong(0);
        out.put((byte) family).put(IPPROTO_TCP).putShort((short) 0).putInt(ANY);
        out.order(ByteOrder.BIG_ENDIAN);
        out.putShort((short) local.getPort()).putShort((short) remote.getPort());
        out.put(Arrays.copyOf(local.getAddress().getAddress(), ADDRESS_BYTES));
        out.put(Arrays.copyOf(remote.getAddress().getAddress(), ADDRESS_BYTES));
        out.putInt(0).putLong(ANY);
    }

    /// An attribute is `| length 16 | type 16 | value |`, padded to four bytes.
    private static OptionalLong controlGroup(ByteBuffer reply) {
        int at = ATTRIBUTES_OFFSET;
        while (at + Integer.BYTES + Long.BYTES <= reply.limit()) {
            if (reply.getShort(at + Short.BYTES) == INET_DIAG_CGROUP_ID) {
                return OptionalLong.of(reply.getLong(at + Integer.BYTES));
            }
            at += Math.max(1, Math.ceilDiv(reply.getShort(at), Integer.BYTES)) * Integer.BYTES;
        }
        return OptionalLong.empty();
    }

    /// Sends the request in `memory`, and overwrites it with the reply. There is no need to wait,
    /// because the kernel queues the reply before `send` returns.
    ///
    /// @return the size of the reply; negative if there is none
    private static long exchange(MemorySegment memory) {
        try {
            int socket = (int) SOCKET.invokeExact(AF_NETLINK, SOCK_RAW, NETLINK_SOCK_DIAG);
            if (socket < 0) {
                return socket;
            }
            long _ = (long) SEND.invokeExact(socket, memory, (long) REQUEST_BYTES, 0);
            long size = (long) RECV.invokeExact(socket, memory, memory.byteSize(), MSG_DONTWAIT);
            CLOSE.invokeExact(socket);
            return size;
        } catch (Throwable bug) {
            throw new AssertionError("system calls do not throw", bug);
        }
    }
}
