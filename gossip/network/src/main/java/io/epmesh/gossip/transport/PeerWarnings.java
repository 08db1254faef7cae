package io.epmesh.gossip.transport;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.epmesh.gossip.transport.HelloDecoder.ForeignVersionException;
import io.epmesh.gossip.transport.MeshKey.ForeignKeyException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.SSLException;

/// Warns about incompatible peers. Either their key is not this mesh's, usually because their host
/// did not get the new key file, or they share no protocol version with this peer. Once an hour for
/// each source. Thread-safe.
public final class PeerWarnings {
    private static final System.Logger LOG = System.getLogger(PeerWarnings.class.getName());
    private static final String SAME_KEY = " (expected: the same key-file on all hosts)";
    private static final String PRESENTS = "presents another mesh's key";
    private static final String DISTRUSTS = "does not trust this mesh's key";
    private static final int MAX_SOURCES = 256;

    private final Cache<InetAddress, String> warned =
            Caffeine.newBuilder()
                    .maximumSize(MAX_SOURCES)
                    .expireAfterWrite(Duration.ofHours(1))
                    .executor(Runnable::run)
                    .build();

    public PeerWarnings() {}

    /// Logs a warning if a connection failed because the remote peer has another key or no common
    /// protocol version.
    public void failed(InetAddress source, Throwable cause) {
        incompatibility(cause)
                .ifPresent(what -> {
                    if (warned.asMap().putIfAbsent(source, what) == null) {
                        String expected = isOtherKey(cause) ? SAME_KEY : "";
                        LOG.log(
                                Level.WARNING,
                                "gossip: {0} {1}",
                                source.getHostAddress(),
                                what + expected);
                    }
                });
    }

    /// Whether a connection failed because either side refused the other's key.
    public static boolean isOtherKey(Throwable cause) {
        return incompatibility(cause)
                .filter(it -> it.equals(PRESENTS) || it.equals(DISTRUSTS))
                .isPresent();
    }

    /// A phrase that says how the remote peer is incompatible; empty if the failure has another
    /// cause.
    static Optional<String> incompatibility(Throwable cause) {
        for (Throwable each = cause; each != null; each = each.getCause()) {
            String message = String.valueOf(each.getMessage());
            if (each instanceof ForeignKeyException) {
                return Optional.of(PRESENTS);
            }
            if (each instanceof ForeignVersionException) {
                return Optional.of(message);
            }
            if (each instanceof SSLException
                    && message.toLowerCase(Locale.ROOT).contains("certificate_unknown")) {
                return Optional.of(DISTRUSTS);
            }
        }
        return Optional.empty();
    }
}
