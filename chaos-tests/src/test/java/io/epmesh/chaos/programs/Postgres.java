package io.epmesh.chaos.programs;

import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/// Debian's PostgreSQL on a host, with the user `app`. It ends with its host.
public final class Postgres {
    public static final String PASSWORD = "s3cret & 'more'";

    /// A command prefix that maps root to another user id, because PostgreSQL and PgBouncer refuse
    /// to run as root.
    static final List<String> NOT_AS_ROOT =
            List.of("unshare", "--map-user=65534", "--map-group=65534");

    private final Host host;
    private final Path programs = programs();
    private final Path data;

    /// Starts a server. Skips the calling test if there is no PostgreSQL.
    public Postgres(Host host) throws IOException {
        this.host = host;
        this.data = host.directory().resolve("postgres");
        Files.writeString(passwordFile(), PASSWORD + "\n");
        Files.setPosixFilePermissions(passwordFile(), PosixFilePermissions.fromString("rw-------"));
        run("initdb", "--no-sync", "--no-locale", "-U", "app", "--pwfile", "" + passwordFile());
        Files.writeString(
                data.resolve("pg_hba.conf"),
                "local all all trust\nhost all all all scram-sha-256\n");
        Files.writeString(
                data.resolve("postgresql.conf"),
                """
                listen_addresses = '%s'
                unix_socket_directories = '%s'
                dynamic_shared_memory_type = mmap
                log_statement = all
                jit = off
                """
                        .formatted(host.address(), data));
        start();
    }

    private static Path programs() throws IOException {
        for (Path root : List.of(Peer.ROOT.resolve("target/otp/postgresql"), Path.of("/"))) {
            Path versions = root.resolve("usr/lib/postgresql");
            if (Files.isDirectory(versions)) {
                try (Stream<Path> servers =
                        Files.find(versions, 3, (file, _) -> file.endsWith("initdb"))) {
                    Optional<Path> found = servers.findFirst().map(Path::getParent);
                    if (found.isPresent()) {
                        return found.get();
                    }
                }
            }
        }
        return Assumptions.abort("PostgreSQL is not installed; bin/verify --all fetches it");
    }

    public String url() {
        return "jdbc:postgresql://%s/postgres?user=app".formatted(host.name());
    }

    public Path passwordFile() {
        return host.directory().resolve("password");
    }

    public void start() {
        run("pg_ctl", "start", "--log", data + "/log");
    }

    public void stop() {
        run("pg_ctl", "stop");
    }

    /// Runs a statement, and returns its rows.
    public List<String> sql(String statement) {
        return run("psql", "-XAt", "-h", "" + data, "-c", statement, "postgres", "app")
                .lines()
                .toList();
    }

    /// Runs a statement through a JDBC URL, such as a connection pooler's, and returns its rows.
    public List<String> sql(String url, String statement) {
        return run("psql", "-XAt", "-c", statement, url.substring("jdbc:".length()))
                .lines()
                .toList();
    }

    /// Starts a session that runs the statements and then stays open, until its input is closed.
    public Process hold(String statements) throws IOException {
        Process session =
                host.process(command("psql", "-X", "-h", "" + data, "postgres", "app")).start();
        session.outputWriter().append(statements).append(";\n").flush();
        return session;
    }

    /// Offers TLS with a new self-signed certificate for the host's name, and returns its file.
    public Path offerTls() {
        Path certificate = data.resolve("server.crt");
        String request =
                "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=%s -keyout %s -out %s"
                        .formatted(host.name(), data.resolve("server.key"), certificate);
        host.run(request.split(" ", -1)).orFail();
        sql("ALTER SYSTEM SET ssl = on");
        run("pg_ctl", "reload");
        return certificate;
    }

    /// The number of statements that the server has executed.
    public long statements() throws IOException {
        return Files.readAllLines(data.resolve("log")).stream()
                .filter(it -> it.matches(".*LOG: +(execute|statement).*"))
                .count();
    }

    private String run(String program, String... arguments) {
        return host.run(command(program, arguments)).orFail().out();
    }

    private String[] command(String program, String... arguments) {
        return Stream.of(
                        List.of("env", "PGDATA=" + data, "PGPASSWORD=" + PASSWORD),
                        NOT_AS_ROOT,
                        List.of("" + programs.resolve(program)),
                        List.of(arguments))
                .flatMap(List::stream)
                .toArray(String[]::new);
    }
}
