package io.epmesh.api.config;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.epmesh.gossip.Limits;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Assigns loopback addresses (aliases) to remote hosts that have no epmd. The name of such a host
/// resolves to its alias, so a node's EPMD lookup reaches this peer, and the destination address
/// shows which host the node means. Thread-safe.
///
/// An alias is in 127.128.0.0/9. It comes from a hash of the name, so it is the same after a
/// restart unless two names collide.
public final class HostAliases {
    private static final int FIRST = 0x7f80_0001;
    private static final int COUNT = (1 << 23) - 2;

    /// Created with the first alias, since most peers never have one.
    private final AtomicReference<@Nullable Cache<InetAddress, String>> hosts =
            new AtomicReference<>();

    public HostAliases() {}

    /// {@return the alias of a host}
    ///
    /// @param host as in the names of its nodes
    public InetAddress of(String host) {
        Map<InetAddress, String> taken =
                Objects.requireNonNull(hosts.updateAndGet(it -> it != null ? it : newCache()))
                        .asMap();
        for (int hash = host.hashCode(); ; hash++) {
            InetAddress alias =
                    InetAddress.ofLiteral(
                            NetUtil.intToIpAddress(
                                    FIRST + Math.floorMod(hash * 0x9e37_79b1, COUNT)));
            if (taken.computeIfAbsent(alias, _ -> host).equals(host)) {
                return alias;
            }
        }
    }

    /// {@return the host that an address stands for, if it was handed out as an alias}
    public Optional<String> hostAt(InetAddress address) {
        Cache<InetAddress, String> taken = hosts.get();
        return taken == null ? Optional.empty() : Optional.ofNullable(taken.getIfPresent(address));
    }

    /// {@return whether an address is in the range of aliases}
    public static boolean isAlias(InetAddress address) {
        return address.isLoopbackAddress() && (address.getAddress()[1] & 0x80) != 0;
    }

    /// Aliases do not expire, since nodes find them in the hosts file without asking this peer.
    private static Cache<InetAddress, String> newCache() {
        return Caffeine.newBuilder().executor(Runnable::run).maximumSize(Limits.MAPPINGS).build();
    }
}
