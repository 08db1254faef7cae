package io.epmesh.gossip.transport;

import io.epmesh.gossip.transport.HelloDecoder.ForeignVersionException;
import io.epmesh.gossip.transport.MeshKey.ForeignKeyException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/// Warns about incompatible peers. Either their key is not this mesh's, usually because their host
/// did not get the new key file, or they share no protocol version with this peer. Once an hour for
/// each source. Owned by the event loop.
public final class PeerWarnings {
    private static final System.Logger LOG = System.getLogger(PeerWarnings.class.getName());
    private static final String SAME_KEY = " (expected: the same key-file on all hosts)";
    private static final long QUIET_NANOS = TimeUnit.HOURS.toNanos(1);

    /// Sources that are remembered. The one with the oldest warning is replaced.
    private static final int MAX_SOURCES = 256;

    private final LongSupplier nanoTime;
    private final Map<InetAddress, Long> warned = new LinkedHashMap<>();

    PeerWarnings(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /// Warns if such a peer is why a connection failed.
    void failed(@Nullable SocketAddress remote, Throwable cause) {
        if (remote instanceof InetSocketAddress source) {
            for (Throwable each = cause; each != null; each = each.getCause()) {
                if (each instanceof ForeignKeyException) {
                    warn(source.getAddress(), "presents another mesh's key" + SAME_KEY);
                    return;
                }
                if (each instanceof ForeignVersionException) {
                    warn(source.getAddress(), String.valueOf(each.getMessage()));
                    return;
                }
                if (each instanceof SSLHandshakeException
                        && String.valueOf(each.getMessage())
                                .toLowerCase(Locale.ROOT)
                                .contains("certificate_unknown")) {
                    warn(source.getAddress(), "does not trust this mesh's key" + SAME_KEY);
                    return;
                }
            }
        }
    }

    private void warn(InetAddress source, String what) {
        long now = nanoTime.getAsLong();
        Long last = warned.get(source);
        if (last != null && now - last < QUIET_NANOS) {
            return;
        }
        warned.remove(source);
        warned.put(source, now);
        if (warned.size() > MAX_SOURCES) {
            warned.remove(warned.keySet().iterator().next());
        }
        LOG.log(Level.WARNING, "gossip: {0} {1}", source.getHostAddress(), what);
    }
}
