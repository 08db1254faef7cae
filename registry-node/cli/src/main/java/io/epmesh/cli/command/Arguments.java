package io.epmesh.cli.command;

import io.epmesh.addon.tls.ErlFlags;
import io.epmesh.epmd.handshake.Cookie;
import io.epmesh.names.FullName;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;

/// Validates arguments before the peer is contacted. An invalid one causes a [UsageException].
public final class Arguments {
    private Arguments() {}

    public static FullName node(String text) {
        return checked(() -> FullName.parse(text));
    }

    public static EndpointArgument endpoint(String text) {
        return EndpointArgument.parsePort(text)
                .orElseThrow(() ->
                        new UsageException(
                                "'%s' (expected: [HOST:]PORT, port 1..65535, IPv6 address in"
                                                .formatted(text)
                                        + " brackets)"));
    }

    /// Parses a path.
    ///
    /// @param name of the option or operand, for the message
    public static Path file(String name, String text) {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw new UsageException("%s: %s (expected: a file)".formatted(name, e.getMessage()));
        }
    }

    /// Reads the file of `--cookie-file`. If the environment's Erlang flags enable TLS, the
    /// returned cookie may be used only over TLS.
    public static Cookie cookie(Path file, Map<String, String> environment) {
        try {
            Cookie cookie = Cookie.read(file);
            return ErlFlags.asksForTls(environment) ? cookie.onlyOverTls() : cookie;
        } catch (IOException e) {
            throw new UsageException("--cookie-file: " + e.getMessage());
        }
    }

    /// Turns an [IllegalArgumentException] into a [UsageException].
    public static <T> T checked(Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }
}
