package io.epmesh.daemon;

import io.netty.util.internal.PlatformDependent;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.security.SecureRandom;
import java.security.Security;

/// Prepares the JVM for a peer.
public final class Preload {
    private Preload() {}

    /// Preloads slow classes on a background thread, while the configuration is being read.
    public static void start() {
        // Selects JDK logging. Otherwise Netty first tries three other logging libraries.
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
        // Shortens the JDK's DNS cache, which by default hides a changed record for 30 s. The JDK
        // reads these properties at its first lookup, so they must be set early.
        Security.setProperty("networkaddress.cache.ttl", "2");
        Security.setProperty("networkaddress.cache.negative.ttl", "2");
        Thread.ofPlatform()
                .name("load")
                .daemon()
                .start(() -> {
                    var _ = PlatformDependent.hasUnsafe();
                    var _ = new SecureRandom().nextLong();
                });
    }
}
