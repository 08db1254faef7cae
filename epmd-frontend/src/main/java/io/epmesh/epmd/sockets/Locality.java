package io.epmesh.epmd.sockets;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/// Decides whether a client is on this host. Owned by the event loop.
///
/// OTP's epmd treats a client as local if its address is 127/8, ::1 or the one it connected to.
/// Here, any address of this host's interfaces is local, whatever the client connected to.
public final class Locality {
    /// How long the interfaces' addresses are cached. They can change, or move to another host.
    private static final long REFRESH_NANOS = 1_000_000_000;

    /// The addresses of the interfaces.
    interface Addresses {
        Set<InetAddress> read() throws SocketException;
    }

    private final LongSupplier nanoTime;
    private final Addresses addresses;
    private Set<InetAddress> own = Set.of();
    private long readAt;

    public Locality(LongSupplier nanoTime) {
        this(
                nanoTime,
                () ->
                        NetworkInterface.networkInterfaces()
                                .flatMap(NetworkInterface::inetAddresses)
                                .collect(Collectors.toUnmodifiableSet()));
    }

    Locality(LongSupplier nanoTime, Addresses addresses) {
        this.nanoTime = nanoTime;
        this.addresses = addresses;
        read();
    }

    public boolean isLocal(InetAddress remote, InetAddress local) {
        return remote.isLoopbackAddress() || remote.equals(local) || isOwn(remote);
    }

    private boolean isOwn(InetAddress address) {
        if (nanoTime.getAsLong() - readAt > REFRESH_NANOS) {
            read();
        }
        return own.contains(address);
    }

    /// Refreshes the cached addresses. That needs a file descriptor, and if none is free, the old
    /// addresses are kept.
    private void read() {
        readAt = nanoTime.getAsLong();
        try {
            own = addresses.read();
        } catch (SocketException e) {
            System.getLogger(Locality.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            "cannot read this host''s addresses, keeping {0}: {1}",
                            own,
                            e.getMessage());
        }
    }
}
