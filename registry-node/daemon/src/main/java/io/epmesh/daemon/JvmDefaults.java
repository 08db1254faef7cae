package io.epmesh.daemon;

import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.security.Security;

/// The settings of the JDK and of Netty that a peer changes for its whole process.
public final class JvmDefaults {
    private JvmDefaults() {}

    /// Must be called before the first use of Netty, and before the first lookup of a host name.
    public static void apply() {
        // Otherwise Netty tries SLF4J first, which prints warnings if it is on the class path.
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
        // By default, the JDK's cache hides a changed DNS record for 30 s.
        Security.setProperty("networkaddress.cache.ttl", "2");
        Security.setProperty("networkaddress.cache.negative.ttl", "2");
    }
}
