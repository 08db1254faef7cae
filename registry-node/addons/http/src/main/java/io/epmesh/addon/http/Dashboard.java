package io.epmesh.addon.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;

/// Serves the dashboard's files from the program's resources, and only those listed here. The
/// content security policy forbids inline scripts and other origins, because node names are
/// untrusted.
final class Dashboard {
    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                    + " connect-src 'self'; base-uri 'none'; form-action 'none';"
                    + " frame-ancestors 'none'";

    private static final String SCRIPT = "text/javascript; charset=utf-8";

    private static final Map<String, String> TYPES =
            Map.ofEntries(
                    Map.entry("/", "text/html; charset=utf-8"),
                    Map.entry("/style.css", "text/css; charset=utf-8"),
                    Map.entry("/icon.svg", "image/svg+xml"),
                    Map.entry("/app.js", SCRIPT),
                    Map.entry("/dom.js", SCRIPT),
                    Map.entry("/format.js", SCRIPT),
                    Map.entry("/mesh.js", SCRIPT),
                    Map.entry("/strip.js", SCRIPT),
                    Map.entry("/map.js", SCRIPT),
                    Map.entry("/hosts.js", SCRIPT),
                    Map.entry("/groups.js", SCRIPT),
                    Map.entry("/order.js", SCRIPT),
                    Map.entry("/box.js", SCRIPT),
                    Map.entry("/shared.js", SCRIPT),
                    Map.entry("/conditions.js", SCRIPT),
                    Map.entry("/joining.js", SCRIPT),
                    Map.entry("/warning.js", SCRIPT),
                    Map.entry("/unwritten.js", SCRIPT),
                    Map.entry("/mistakes.js", SCRIPT),
                    Map.entry("/counts.js", SCRIPT),
                    Map.entry("/words.js", SCRIPT),
                    Map.entry("/histogram.js", SCRIPT),
                    Map.entry("/fold.js", SCRIPT),
                    Map.entry("/layout.js", SCRIPT),
                    Map.entry("/cables.js", SCRIPT),
                    Map.entry("/rules.js", SCRIPT),
                    Map.entry("/names.js", SCRIPT),
                    Map.entry("/mappings.js", SCRIPT),
                    Map.entry("/write.js", SCRIPT),
                    Map.entry("/rows.js", SCRIPT),
                    Map.entry("/peers.js", SCRIPT),
                    Map.entry("/events.js", SCRIPT),
                    Map.entry("/node.js", SCRIPT));

    private Dashboard() {}

    static boolean has(String path) {
        return TYPES.containsKey(path);
    }

    static Reply reply(String path) {
        String type = TYPES.get(path);
        if (type == null) {
            throw new IllegalArgumentException(path + " (expected: a file of the dashboard)");
        }
        return Reply.of(HttpResponseStatus.OK, read(path), type)
                .with("Content-Security-Policy", POLICY)
                .with("Referrer-Policy", "no-referrer")
                // Always revalidate: the peer at this address may have been upgraded.
                .with(HttpHeaderNames.CACHE_CONTROL, "no-cache");
    }

    private static byte[] read(String path) {
        String file = "web" + (path.equals("/") ? "/index.html" : path);
        try (InputStream in = Dashboard.class.getResourceAsStream(file)) {
            if (in == null) {
                throw new IllegalStateException(file + " is not among the resources");
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(file, e);
        }
    }
}
