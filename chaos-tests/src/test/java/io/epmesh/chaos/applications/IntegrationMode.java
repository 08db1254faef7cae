package io.epmesh.chaos.applications;

import static io.epmesh.chaos.manual.Recipe.quote;

import io.epmesh.chaos.hosts.Peer;
import java.io.IOException;
import java.nio.file.Files;

/// How an application uses the mesh: a column of the table in `applications.md`.
enum IntegrationMode {
    EPMD("as epmd"),
    ENV("`env`"),
    TLS("TLS"),
    ENV_TLS("`env --tls`"),
    CLIENT("the client"),

    /// A laptop reaches the application through `ssh -L`. The application needs no settings.
    FORWARDED("a forwarded port");

    final String heading;

    IntegrationMode(String heading) {
        this.heading = heading;
    }

    /// The shell command from the manual that enables this mode, or `""` if there is none. `CLIENT`
    /// has none, because each application takes the client's flags in a different place.
    String line() throws IOException {
        return switch (this) {
            case EPMD, CLIENT, FORWARDED -> "";
            case ENV -> quote("docs/mappings.md", "eval \"$(epmesh env)\"");
            case TLS ->
                    tlsLine("export ERL_AFLAGS=").replace("/var/lib/epmesh", "$EPMESH_DATA_DIR");
            case ENV_TLS -> tlsLine("eval ");
        };
    }

    private static String tlsLine(String beginning) throws IOException {
        return Files.readAllLines(Peer.ROOT.resolve("docs/tls.md")).stream()
                .filter(line -> line.startsWith(beginning))
                .findFirst()
                .orElseThrow(() -> new AssertionError("tls.md has no line " + beginning));
    }

    /// In the two TLS modes, replaces a recipe's `epmesh env` line with this mode's [#line].
    String adapt(String recipe) throws IOException {
        return isTls() ? recipe.replace(ENV.line(), line()) : recipe;
    }

    boolean isTls() {
        return this == TLS || this == ENV_TLS;
    }
}
