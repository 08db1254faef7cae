package io.epmesh.gossip.discovery;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides when a peer that has met nobody since its start stops waiting for others. A new peer
/// whose `join` names another host usually never does: it cannot distinguish an empty mesh from a
/// broken network. The exception is the host that `join` names first, if the other hosts answer
/// that they have no peer. The thread `gossip-join` writes the fields; any thread may read them.
public final class InitialDiscovery {
    /// How long a restarted peer tries to reach the peers that it knew before. The first host of
    /// `join` waits as long for the others, whose peers may only be restarting.
    static final long REJOIN_NANOS = TimeUnit.SECONDS.toNanos(8);

    /// How long to wait for DNS or a shared list, where hosts that start together appear one by
    /// one.
    static final long LISTING_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final List<JoinTarget> targets;
    private final Supplier<Map<JoinTarget, List<InetSocketAddress>>> answers;
    private final BooleanSupplier isKeyRefused;
    private final Predicate<InetSocketAddress> hasNoPeer;
    private final LongSupplier nanoTime;

    /// Null until the file of known peers has been read.
    private volatile @Nullable List<InetSocketAddress> remembered;

    /// Null until the port is open.
    private volatile @Nullable Listening port;

    private volatile boolean isOver;
    private volatile boolean isOnlySeed;
    private volatile boolean hasStartedFirst;

    private record Listening(InetSocketAddress bound, InetSocketAddress advertised, long since) {
        /// Whether `address` leads to this peer. Any address of this host with the bound port
        /// counts, since the host's name often resolves to 127.0.1.1. But if this peer is bound to
        /// loopback, a different peer may listen at another address of 127.0.0.0/8.
        boolean isAt(InetSocketAddress address) {
            boolean mayBeAnother =
                    bound.getAddress().isLoopbackAddress()
                            && address.getAddress() instanceof Inet4Address;
            return address.equals(bound)
                    || address.equals(advertised)
                    || (address.getPort() == bound.getPort()
                            && !mayBeAnother
                            && isLocal(address.getAddress()));
        }
    }

    /// @param answers the addresses of the targets that have answered
    /// @param isKeyRefused whether the mesh has answered, but has another key
    /// @param hasNoPeer whether the host of an address has refused the last connection
    public InitialDiscovery(
            List<JoinTarget> targets,
            Supplier<Map<JoinTarget, List<InetSocketAddress>>> answers,
            BooleanSupplier isKeyRefused,
            Predicate<InetSocketAddress> hasNoPeer,
            LongSupplier nanoTime) {
        this.hasNoPeer = hasNoPeer;
        this.isKeyRefused = isKeyRefused;
        this.targets = targets;
        this.answers = answers;
        this.nanoTime = nanoTime;
    }

    /// Sets the addresses where this peer met others before it restarted.
    public void remember(List<InetSocketAddress> addresses) {
        remembered = addresses;
    }

    /// The port is open, for the first time or at a new address. The search starts again.
    public void listens(InetSocketAddress bound, InetSocketAddress advertised) {
        port = new Listening(bound, advertised, nanoTime.getAsLong());
    }

    /// Whether an address of `join` stands for this peer itself.
    public boolean isSelf(InetSocketAddress address) {
        Listening own = port;
        return own != null && own.isAt(address);
    }

    /// Whether this peer may stop waiting for others. Once true, the result stays true.
    public boolean isOver() {
        if (!isOver && hasEnded()) {
            isOver = true;
        }
        return isOver;
    }

    /// Whether the `join` setting leads to no other peer. Remembered peers do not count. Once true,
    /// the result stays true.
    public boolean isOnlySeed() {
        Listening own = port;
        if (!isOnlySeed && (targets.isEmpty() || (own != null && namesOnly(own)))) {
            isOnlySeed = true;
        } else if (!isOnlySeed && own != null && isInstalledFirst(own)) {
            hasStartedFirst = true;
            isOnlySeed = true;
        }
        return isOnlySeed;
    }

    /// Whether [#isOnlySeed] holds although `join` names other hosts, because they had no peer.
    /// Their peers may only be down, while their nodes run.
    public boolean hasStartedFirst() {
        return hasStartedFirst;
    }

    /// Whether this peer met others before it restarted. False until the port is open.
    public boolean remembersOthers() {
        List<InetSocketAddress> known = remembered;
        Listening own = port;
        return known != null && own != null && !known.stream().allMatch(own::isAt);
    }

    private boolean hasEnded() {
        List<InetSocketAddress> known = remembered;
        Listening own = port;
        if (known == null || own == null) {
            return known != null && known.isEmpty() && targets.isEmpty();
        }
        return remembersOthers()
                ? nanoTime.getAsLong() - own.since() >= REJOIN_NANOS && !isKeyRefused.getAsBoolean()
                : isOnlySeed();
    }

    private boolean namesOnly(Listening own) {
        long searched = nanoTime.getAsLong() - own.since();
        Map<JoinTarget, List<InetSocketAddress>> found = answers.get();
        return targets.stream()
                .allMatch(target ->
                        isComplete(target, searched)
                                && found.containsKey(target)
                                && found.get(target).stream().allMatch(own::isAt));
    }

    /// Whether `join` lists single hosts, this one first, and none of the others has a peer yet.
    private boolean isInstalledFirst(Listening own) {
        if (nanoTime.getAsLong() - own.since() < REJOIN_NANOS) {
            return false;
        }
        Map<JoinTarget, List<InetSocketAddress>> found = answers.get();
        return found.getOrDefault(targets.getFirst(), List.of()).stream().anyMatch(own::isAt)
                && targets.stream()
                        .allMatch(it ->
                                it instanceof JoinTarget.Peer
                                        && hasNoOtherPeer(found.getOrDefault(it, List.of()), own));
    }

    private boolean hasNoOtherPeer(List<InetSocketAddress> addresses, Listening own) {
        return !addresses.isEmpty()
                && addresses.stream().allMatch(it -> own.isAt(it) || hasNoPeer.test(it));
    }

    /// Whether a target's list of peers can be taken as complete after `searched` nanoseconds. That
    /// is never so for multicast, since silence may mean that the link is down.
    private static boolean isComplete(JoinTarget target, long searched) {
        return switch (target) {
            case JoinTarget.Peer _ -> true;
            case JoinTarget.Multicast _ -> false;
            case JoinTarget.DnsName _,
                    JoinTarget.Service _,
                    JoinTarget.Directory _,
                    JoinTarget.Database _ ->
                    searched >= LISTING_NANOS;
        };
    }

    private static boolean isLocal(InetAddress address) {
        try {
            return address.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException _) {
            return false; // in doubt, the peer goes on waiting
        }
    }
}
