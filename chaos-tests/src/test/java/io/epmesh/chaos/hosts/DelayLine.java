package io.epmesh.chaos.hosts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/// Delays all packets between some hosts until it is closed. It works on kernels without `netem`.
///
/// Each host routes its packets for the others into a TUN device. One thread reads them, and later
/// writes each into the device of its destination. The packets of one link keep their order.
public final class DelayLine implements AutoCloseable {
    private static final String DEVICE = "delay0";
    private static final int O_RDWR = 2;
    private static final long TUNSETIFF = 0x400454ca;
    private static final short IFF_TUN_NO_PI = 0x1001;
    private static final int IFREQ_BYTES = 40;
    private static final int IFREQ_FLAGS = 16;
    private static final int POLLFD_BYTES = 8;
    private static final int POLLFD_EVENTS = 4;
    private static final int POLLFD_REVENTS = 6;
    private static final short POLLIN = 1;
    private static final int IPV4_DESTINATION = 16;
    private static final int MTU = 1_500;

    /// How soon an idle line notices that it was closed.
    private static final int MAX_POLL_MILLIS = 50;

    private record Packet(long dueNanos, int device, MemorySegment bytes) {}

    private record Link(int from, int to) {}

    /// The file descriptor of each host's device, by the host's address.
    private final Map<InetAddress, Integer> devices = new LinkedHashMap<>();

    private final Queue<Packet> packets =
            new PriorityQueue<>(Comparator.comparingLong(Packet::dueNanos));
    private final Map<Link, Long> lastDueNanos = new HashMap<>();
    private final Random jitter = new Random(1);
    private final Duration roundTrip;
    private final CompletableFuture<Void> forwarding;
    private volatile boolean closed;

    /// Starts to delay packets. With the jitter, a round trip takes 80 to 100 % of `roundTrip`.
    public DelayLine(List<Host> hosts, Duration roundTrip) {
        this.roundTrip = roundTrip;
        for (Host host : hosts) {
            devices.put(InetAddress.ofLiteral(host.address()), host.call(DelayLine::createDevice));
            configure(host, "ip link set $0 addrgenmode none && ip link set $0 up");
        }
        forwarding =
                CompletableFuture.runAsync(
                        this::forward, Thread.ofPlatform().name("delay-line").daemon()::start);
        for (Host host : hosts) {
            // A /25 has all hosts, and takes precedence over the /24 of their network.
            configure(host, "ip route add ${1%.*}.0/25 dev $0 src $1");
        }
    }

    private static int createDevice() {
        int device = Libc.open("/dev/net/tun", O_RDWR);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment request = arena.allocate(IFREQ_BYTES, Long.BYTES);
            request.setString(0, DEVICE);
            request.set(ValueLayout.JAVA_SHORT, IFREQ_FLAGS, IFF_TUN_NO_PI);
            Libc.call("ioctl", device, TUNSETIFF, request.address());
        }
        return device;
    }

    /// Runs this machine's `ip` in a host's network, so that the host needs none.
    private static void configure(Host host, String script) {
        String network = "--net=" + host.entry().network();
        Commands.run("nsenter", network, "sh", "-c", script, DEVICE, host.address()).orFail();
    }

    /// Measures a round trip: the time until a closed port refuses a connection.
    public static Duration measure(Host from, Host to) {
        return from.call(() -> {
            long start = System.nanoTime();
            try (Socket socket = new Socket()) {
                socket.connect(
                        new InetSocketAddress(InetAddress.ofLiteral(to.address()), 9),
                        Polling.HANG_MILLIS);
                throw new AssertionError("port 9 is open on " + to);
            } catch (ConnectException refused) {
                return Duration.ofNanos(System.nanoTime() - start);
            }
        });
    }

    private void forward() {
        List<Integer> all = List.copyOf(devices.values());
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(MTU);
            MemorySegment polled = arena.allocate((long) POLLFD_BYTES * all.size(), Long.BYTES);
            for (int i = 0; i < all.size(); i++) {
                polled.set(ValueLayout.JAVA_INT, (long) i * POLLFD_BYTES, all.get(i));
                polled.set(ValueLayout.JAVA_SHORT, (long) i * POLLFD_BYTES + POLLFD_EVENTS, POLLIN);
            }
            while (!closed) {
                Libc.call("poll", polled.address(), all.size(), pollMillis());
                for (int i = 0; i < all.size(); i++) {
                    if (polled.get(ValueLayout.JAVA_SHORT, (long) i * POLLFD_BYTES + POLLFD_REVENTS)
                            != 0) {
                        receive(all.get(i), buffer);
                    }
                }
                deliver(System.nanoTime(), buffer);
            }
            deliver(Long.MAX_VALUE, buffer);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long pollMillis() {
        Packet next = packets.peek();
        return next == null
                ? MAX_POLL_MILLIS
                : Math.clamp(
                        Math.ceilDiv(next.dueNanos() - System.nanoTime(), 1_000_000),
                        0,
                        MAX_POLL_MILLIS);
    }

    /// Queues the next packet of a device. A packet for a host that is off is dropped.
    private void receive(int from, MemorySegment buffer) throws IOException {
        int length = Libc.call("read", from, buffer.address(), MTU);
        byte[] destination = buffer.asSlice(IPV4_DESTINATION, 4).toArray(ValueLayout.JAVA_BYTE);
        Integer to = devices.get(InetAddress.getByAddress(destination));
        if (to != null) {
            long delay = (long) (roundTrip.toNanos() * jitter.nextDouble(0.4, 0.5));
            long due =
                    lastDueNanos.merge(
                            new Link(from, to),
                            System.nanoTime() + delay,
                            (last, next) -> Math.max(last + 1, next));
            byte[] copy = buffer.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE);
            packets.add(new Packet(due, to, MemorySegment.ofArray(copy)));
        }
    }

    private void deliver(long untilNanos, MemorySegment buffer) {
        while (!packets.isEmpty() && packets.element().dueNanos() <= untilNanos) {
            Packet packet = packets.remove();
            buffer.copyFrom(packet.bytes());
            Libc.call("write", packet.device(), buffer.address(), packet.bytes().byteSize());
        }
    }

    /// Delivers the queued packets, and removes the devices with their routes.
    @Override
    public void close() {
        closed = true;
        try {
            forwarding.join();
        } finally {
            devices.values().parallelStream().forEach(device -> Libc.call("close", device));
        }
    }
}
