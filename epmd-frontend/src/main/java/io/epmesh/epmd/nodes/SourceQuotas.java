package io.epmesh.epmd.nodes;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/// Quotas on a resource, such as connections or registrations, for other hosts. The limit per
/// source keeps one host from starving the others, and the total limit keeps them all from starving
/// this host. Confined to one thread.
public final class SourceQuotas {
    private final int maxTotal;
    private final int perSource;

    /// Invariant: each count is 1 or more, and their sum is the total.
    private final Map<Source, Integer> taken = new HashMap<>();

    private int total;

    /// The unit that has a quota: an IPv4 address, or an IPv6 /64 prefix, because a single host can
    /// use any number of addresses within its /64.
    private record Source(long prefix, boolean isIpv6) {
        static Source of(InetAddress address) {
            ByteBuffer bytes = ByteBuffer.wrap(address.getAddress());
            return address instanceof Inet6Address
                    ? new Source(bytes.getLong(), true)
                    : new Source(bytes.getInt(), false);
        }
    }

    /// Creates quotas with nothing in use.
    ///
    /// @param maxTotal the limit for all sources together, 1 or more
    /// @param perSource the limit for one source, 1 or more
    public SourceQuotas(int maxTotal, int perSource) {
        this.maxTotal = maxTotal;
        this.perSource = perSource;
    }

    /// Whether a source may take one more unit of the resource.
    ///
    /// @param source an address of another host
    /// @return true if neither the total limit nor the source's limit is reached
    public boolean hasRoom(InetAddress source) {
        return total < maxTotal && taken.getOrDefault(Source.of(source), 0) < perSource;
    }

    /// Counts one more unit as used by a source, even if that exceeds a limit.
    ///
    /// @param source the address that uses the unit
    public void take(InetAddress source) {
        taken.merge(Source.of(source), 1, Integer::sum);
        total++;
    }

    /// Releases one unit.
    ///
    /// @param source the address that was passed to [#take]
    public void giveBack(InetAddress source) {
        taken.computeIfPresent(Source.of(source), (_, n) -> n > 1 ? n - 1 : null);
        total--;
    }
}
