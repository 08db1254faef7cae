package io.epmesh.names;

/// Host parts that mean the local host on every host.
final class Hosts {
    private Hosts() {}

    static boolean isLoopback(String host) {
        return host.equals("localhost")
                || host.startsWith("localhost.")
                || host.startsWith("127.")
                || host.equals("::1");
    }
}
