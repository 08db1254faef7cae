package io.epmesh.chaos.applications;

import static io.epmesh.chaos.manual.Recipe.quote;

import io.epmesh.chaos.hosts.Peer;
import java.io.IOException;
import java.nio.file.Files;

/// How an application uses the mesh: a column of the table in `applications.md`.
enum Way {
    EPMD("as epmd"),
    ENV("`env`"),
    TLS("TLS"),
    ENV_TLS("`env --tls`"),
    CLIENT("the client"),

    /// The application has no setting for it. A laptop reaches it through `ssh -L`.
    FORWARDED("a forwarded port");

    final String heading;

    Way(String heading) {
        this.heading = heading;
    }

    /// The manual's line for a shell or a shell script. It is empty for the client, whose flags go
    /// to another place in each application.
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

    /// Adapts a recipe that has the line of `env`. Both lines for TLS take its place.
    String adapt(String recipe) throws IOException {
        return isTls() ? recipe.replace(ENV.line(), line()) : recipe;
    }

    boolean isTls() {
        return this == TLS || this == ENV_TLS;
    }
}
