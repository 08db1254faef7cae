package io.epmesh.node.local;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.epmesh.epmd.Access;
import io.epmesh.node.config.Allowed;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// Applies `epmd-allow` and `register-allow`, and logs the sources that they refuse. Confined to
/// the EPMD event loop.
///
/// Each refused source is logged once for each setting, with at most one line a second. A source
/// that comes too soon after another is logged when it tries again.
public final class AccessRules implements Access {
    private static final Logger LOG = System.getLogger(AccessRules.class.getName());
    private static final long LOG_INTERVAL_NANOS = 1_000_000_000;
    private static final int MAX_LOGGED_SOURCES = 1_024;

    private final Allowed lookups;
    private final Allowed registrations;
    private final Predicate<InetAddress> isPeer;
    private final LongSupplier nanoTime;
    private final Cache<Refusal, Boolean> logged =
            Caffeine.newBuilder().maximumSize(MAX_LOGGED_SOURCES).executor(Runnable::run).build();
    private long lastLoggedAt;

    private record Refusal(Wish wish, InetAddress source) {}

    public AccessRules(
            Allowed lookups,
            Allowed registrations,
            Predicate<InetAddress> isPeer,
            LongSupplier nanoTime) {
        this.lookups = lookups;
        this.registrations = registrations;
        this.isPeer = isPeer;
        this.nanoTime = nanoTime;
        this.lastLoggedAt = nanoTime.getAsLong() - LOG_INTERVAL_NANOS;
    }

    @Override
    public boolean allows(Wish wish, InetAddress remote) {
        return switch (wish) {
            case ASK ->
                    lookups.contains(remote)
                            || (lookups.peers() && isPeer.test(remote))
                            || mayRegister(remote);
            case REGISTER -> mayRegister(remote);
        };
    }

    /// Excludes IPv6 link-local sources: entries keep the source, which would be valid on one link
    /// only.
    public boolean mayRegister(InetAddress remote) {
        return registrations.contains(remote)
                && !(remote instanceof Inet6Address && remote.isLinkLocalAddress());
    }

    @Override
    public void refused(Wish wish, InetAddress remote) {
        long now = nanoTime.getAsLong();
        Refusal refusal = new Refusal(wish, remote);
        if (now - lastLoggedAt < LOG_INTERVAL_NANOS || logged.getIfPresent(refusal) != null) {
            return;
        }
        lastLoggedAt = now;
        logged.put(refusal, true);
        switch (wish) {
            case ASK ->
                    LOG.log(
                            Level.WARNING,
                            "refused a lookup from {0} (to allow it, add its address or network to"
                                    + " epmd-allow)",
                            remote.getHostAddress());
            case REGISTER ->
                    LOG.log(
                            Level.WARNING,
                            "refused a registration from {0} (to allow it, add its address or"
                                    + " network to register-allow)",
                            remote.getHostAddress());
        }
    }
}
