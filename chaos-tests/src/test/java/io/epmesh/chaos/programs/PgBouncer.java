package io.epmesh.chaos.programs;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/// Debian's PgBouncer in transaction mode, in front of the [Postgres] of its host. It ends with the
/// host.
public final class PgBouncer {
    private final Host host;

    /// Starts PgBouncer, or skips the calling test if it is not installed.
    public PgBouncer(Host host) throws IOException {
        this.host = host;
        Path users =
                Files.writeString(
                        host.directory().resolve("pgbouncer.users"),
                        "\"app\" \"%s\"\n".formatted(Postgres.PASSWORD));
        Path settings =
                Files.writeString(
                        host.directory().resolve("pgbouncer.ini"),
                        """
                        [databases]
                        postgres = host=%1$s
                        [pgbouncer]
                        listen_addr = %1$s
                        unix_socket_dir =
                        pool_mode = transaction
                        auth_type = scram-sha-256
                        auth_file = %2$s
                        """
                                .formatted(host.address(), users));
        List<String> command = new ArrayList<>(Postgres.NOT_AS_ROOT);
        command.addAll(List.of("" + program(), "" + settings));
        host.process(command.toArray(String[]::new)).redirectError(logFile().toFile()).start();
        eventually().untilAsserted(() -> assertThat(log()).contains("process up"));
    }

    private static Path program() {
        return Stream.of(Peer.ROOT.resolve("target/otp/pgbouncer"), Path.of("/"))
                .map(root -> root.resolve("usr/sbin/pgbouncer"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseGet(() ->
                        Assumptions.abort(
                                "PgBouncer is not installed; bin/verify --all fetches it"));
    }

    public String url() {
        return "jdbc:postgresql://%s:6432/postgres?user=app".formatted(host.name());
    }

    public String log() throws IOException {
        return Files.readString(logFile());
    }

    private Path logFile() {
        return host.directory().resolve("pgbouncer.log");
    }
}
