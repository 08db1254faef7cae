package io.epmesh.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Configures HAProxy in TCP mode, with one thread as the relay has. Addresses are `HOST:PORT`.
final class Haproxy {
    private Haproxy() {}

    /// Like one end of a trunk: same key, TLS 1.3, and each end verifies the other's certificate.
    static String encrypting(Path key, String from, String to) {
        return """
        listen encrypting
            bind %s
            server other %s ssl verify required ca-file %s crt %s ssl-min-ver TLSv1.3
        """
                .formatted(from, to, key, key);
    }

    static String decrypting(Path key, String from, String to) {
        return """
        listen decrypting
            bind %s ssl crt %s ca-file %s verify required ssl-min-ver TLSv1.3
            server target %s
        """
                .formatted(from, key, key, to);
    }

    /// Writes a configuration with the sections in `listens`, and returns the command that runs it.
    static List<String> command(Path file, String listens) throws IOException {
        Files.writeString(
                file,
                """
                global
                    nbthread 1
                defaults
                    mode tcp
                    timeout connect 5s
                    timeout client 1h
                    timeout server 1h
                """
                        + listens);
        return List.of("haproxy", "-db", "-f", file.toString());
    }
}
