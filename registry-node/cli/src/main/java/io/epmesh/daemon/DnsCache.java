package io.epmesh.daemon;

import java.security.Security;

/// The JDK's cache of host names, which by default hides a changed record for 30 s.
public final class DnsCache {
    private DnsCache() {}

    /// Must be called before the first lookup, at which the JDK reads these properties.
    public static void shorten() {
        Security.setProperty("networkaddress.cache.ttl", "2");
        Security.setProperty("networkaddress.cache.negative.ttl", "2");
    }
}
