package io.epmesh.core.local;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.epmesh.api.config.Allowed;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.epmd.admission.Access;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// Applies `epmd-allow`, `mesh-read-allow` and `register-allow`, and logs the sources that they
/// refuse. Confined to the EPMD event loop.
///
/// Each refused source is logged once for each setting, with at most one line a second. A source
/// that comes too soon after another is logged when it tries again.
public final class AccessRules implements Access {
    private static final Logger LOG = System.getLogger(AccessRules.class.getName());
    private static final long LOG_INTERVAL_NANOS = 1_000_000_000;
    private static final int MAX_LOGGED_SOURCES = 1_024;

    private final Configuration.Epmd epmd;
    private final Predicate<InetAddress> isPeer;
    private final Predicate<InetAddress> isMapped;
    private final LongSupplier nanoTime;
    private final Cache<Refusal, Boolean> logged =
            Caffeine.newBuilder().maximumSize(MAX_LOGGED_SOURCES).executor(Runnable::run).build();
    private long lastLoggedAt;

    private record Refusal(String what, ConfigurationKey key, InetAddress source) {}

    public AccessRules(
            Configuration.Epmd epmd,
            Predicate<InetAddress> isPeer,
            Predicate<InetAddress> isMapped,
            LongSupplier nanoTime) {
        this.epmd = epmd;
        this.isPeer = isPeer;
        this.isMapped = isMapped;
        this.nanoTime = nanoTime;
        this.lastLoggedAt = nanoTime.getAsLong() - LOG_INTERVAL_NANOS;
    }

    @Override
    public boolean allows(AccessOperation operation, InetAddress remote) {
        return switch (operation) {
            case ASK -> isListed(epmd.lookups(), remote);
            case REGISTER -> mayRegister(remote);
        };
    }

    /// Whether `register-allow` admits the address. IPv6 link-local addresses are refused, because
    /// the address is published in the node's entry and would be valid on one link only.
    public boolean mayRegister(InetAddress remote) {
        return epmd.registrations().contains(remote)
                && !(remote instanceof Inet6Address && remote.isLinkLocalAddress());
    }

    /// Whether a remote client may read the whole mesh, instead of only this host's nodes. Hosts
    /// that may register are included, because their nodes must look up all other nodes here.
    public boolean mayReadMesh(InetAddress remote) {
        return isListed(epmd.meshReaders(), remote);
    }

    /// Whether a remote client may open a mesh session, which both `mesh-read-allow` and
    /// `epmd-allow` must permit. Logs a refusal.
    public boolean admitsMeshReader(InetAddress remote) {
        if (!mayReadMesh(remote)) {
            log(new Refusal("a mesh session", ConfigurationKey.MESH_READ_ALLOW, remote));
            return false;
        }
        if (!isListed(epmd.lookups(), remote)) {
            log(new Refusal("a mesh session", ConfigurationKey.EPMD_ALLOW, remote));
            return false;
        }
        return true;
    }

    /// Like [#admitsMeshReader], but logs nothing, so any thread may call it.
    public boolean isMeshReader(InetAddress remote) {
        return mayReadMesh(remote) && isListed(epmd.lookups(), remote);
    }

    private boolean isListed(Allowed list, InetAddress remote) {
        return list.contains(remote)
                || (list.peers() && isPeer.test(remote))
                || (list.mapped() && isMapped.test(remote))
                || mayRegister(remote);
    }

    @Override
    public void refused(AccessOperation operation, InetAddress remote) {
        log(
                switch (operation) {
                    case ASK -> new Refusal("a lookup", ConfigurationKey.EPMD_ALLOW, remote);
                    case REGISTER ->
                            new Refusal("a registration", ConfigurationKey.REGISTER_ALLOW, remote);
                });
    }

    private void log(Refusal refusal) {
        long now = nanoTime.getAsLong();
        if (now - lastLoggedAt < LOG_INTERVAL_NANOS || logged.getIfPresent(refusal) != null) {
            return;
        }
        lastLoggedAt = now;
        logged.put(refusal, true);
        LOG.log(
                Level.WARNING,
                "refused {0} from {1} (to allow it, add its address or network to {2})",
                refusal.what(),
                refusal.source().getHostAddress(),
                refusal.key().key());
    }
}
