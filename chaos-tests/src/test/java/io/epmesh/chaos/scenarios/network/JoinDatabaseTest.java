package io.epmesh.chaos.scenarios.network;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.programs.PgBouncer;
import io.epmesh.chaos.programs.Postgres;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests discovery with `join = jdbc:…` in a database that is shared with an application, and so
/// has locks, a connection pooler and TLS.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before the tests
final class JoinDatabaseTest {
    /// Lists the peer's busy database sessions. An aborted transaction does not count, because it
    /// runs nothing and holds no lock.
    private static final String BUSY =
            """
            SELECT state FROM pg_stat_activity
            WHERE application_name = 'epmesh' AND state IN ('active', 'idle in transaction')
            """;

    private Hosts hosts;
    private Host host;
    private Postgres database;
    private @Nullable PgBouncer started;
    private @Nullable Peer running;

    @BeforeAll
    void startDatabase() throws Exception {
        hosts = Hosts.start(1);
        host = hosts.host(1);
        database = new Postgres(host);
    }

    @BeforeEach
    void createTable() throws IOException {
        Files.deleteIfExists(host.directory().resolve("log"));
        database.sql(
                """
                SELECT pg_terminate_backend(pid) FROM pg_stat_activity
                    WHERE backend_type = 'client backend' AND pid <> pg_backend_pid();
                DROP TABLE IF EXISTS epmesh_peers;
                CREATE TABLE epmesh_peers (address text PRIMARY KEY, name text,
                    cluster text NOT NULL, ip text NOT NULL, coord boolean)
                """);
    }

    @AfterEach
    void endPeer() {
        if (running != null) {
            running.kill();
            running = null;
        }
    }

    @AfterAll
    void stopDatabase() throws IOException {
        try (Hosts _ = hosts) {
            if (database != null) {
                database.stop();
            }
        }
    }

    /// Started on first use, so that the other tests run without PgBouncer.
    private PgBouncer pooler() throws IOException {
        if (started == null) {
            started = new PgBouncer(host);
        }
        return started;
    }

    /// Starts a peer that may send its password without TLS.
    private Peer start(String... urls) throws IOException {
        return startWith(Stream.of(urls).map(it -> it + "&sslmode=disable").toArray(String[]::new));
    }

    private Peer startWith(String... urls) throws IOException {
        running =
                Peer.start(
                        host,
                        "join = %s\njoin-password-file = %s"
                                .formatted(String.join(",", urls), database.passwordFile()));
        return running;
    }

    private void awaitRows(String query, String... rows) {
        eventually().untilAsserted(() -> assertThat(database.sql(query)).containsExactly(rows));
    }

    private static void awaitLog(Peer peer, String... texts) {
        eventually().untilAsserted(() -> assertThat(peer.log()).contains(texts));
    }

    /// PostgreSQL does not notice that a client has gone while its statement waits for a lock.
    @Test
    void lockedTable_directlyAndThroughPgBouncer_keepsNoBackend() throws Exception {
        PgBouncer pooler = pooler();
        Process admin = database.hold("BEGIN; LOCK epmesh_peers");
        awaitRows("SELECT granted FROM pg_locks WHERE relation = 'epmesh_peers'::regclass", "t");
        Peer peer = start(database.url(), pooler.url());
        awaitLog(peer, "h1/postgres: ", "h1:6432/postgres: ", "lock timeout", "pg_locks");
        peer.freeze();
        awaitRows(BUSY);

        admin.outputWriter().close();
        peer.thaw();
        awaitLog(peer, "h1/postgres: works again", "h1:6432/postgres: works again");
    }

    /// The peer is frozen, so only server-side timeouts can clean up. The first round leaves an
    /// endless statement, and the second leaves an idle transaction.
    @Test
    void frozenPeer_inATransaction_keepsNoStatementAndNoLock() throws Exception {
        database.sql(
                """
                CREATE TABLE gate AS SELECT false AS open;
                CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN
                    WHILE NOT (SELECT open FROM gate) LOOP PERFORM pg_sleep(0.1); END LOOP;
                    RETURN NEW; END';
                CREATE TRIGGER slow BEFORE INSERT ON epmesh_peers EXECUTE FUNCTION slow()
                """);
        Peer peer = start(database.url() + "&socketTimeout=1");
        for (boolean open : new boolean[] {false, true}) {
            awaitRows("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'", "1");
            peer.freeze();
            database.sql("UPDATE gate SET open = " + open);
            awaitRows(BUSY);
            peer.thaw();
        }
    }

    /// PostgreSQL's timeouts do not apply to a commit that waits for a synchronous standby, so the
    /// peer's commits must not wait for one.
    @Test
    void standbyThatIsDown_holdsUpNoCommit() throws Exception {
        requireStandby("down");
        try {
            start(database.url());
            awaitRows("SELECT count(*) FROM epmesh_peers", "1");
        } finally {
            requireStandby("");
        }
    }

    private void requireStandby(String name) {
        database.sql("ALTER SYSTEM SET synchronous_standby_names = '%s'".formatted(name));
        database.sql("SELECT pg_reload_conf()");
    }

    @Test
    void currentSchema_throughPgBouncer_holdsTheTable_andLeavesThePoolAsItWas() throws Exception {
        PgBouncer pooler = pooler();
        Peer peer = start(pooler.url() + "&currentSchema=%22Ops%22&tcpKeepAlive=true");
        awaitLog(peer, "create the schema");
        int before = pooler.log().length();
        database.sql("CREATE SCHEMA \"Ops\"");
        awaitRows("SELECT count(*) FROM \"Ops\".epmesh_peers", "1");
        assertThat(database.sql("SELECT * FROM public.epmesh_peers")).isEmpty();
        assertThat(pooler.log().substring(before))
                .as("server connections that the pool had to drop")
                .doesNotContainPattern("S-0x.*closing because");
        assertThat(
                        database.sql(
                                pooler.url(),
                                "SELECT current_setting('search_path'), current_setting('statement_timeout')"))
                .containsExactly("\"$user\", public|0");
    }

    @Test
    void password_withoutSslmode_isSentOnlyOverVerifiedTls() throws Exception {
        assumeTrue(host.run("sh", "-c", "command -v openssl").exit() == 0, "openssl is missing");
        Peer peer = startWith(database.url());
        awaitLog(peer, "the password is sent only over verified TLS");
        assertThat(peer.log()).contains("sslrootcert", "sslmode=disable");
        peer.kill();

        startWith(database.url() + "&sslrootcert=" + database.offerTls());
        awaitRows("SELECT count(*) FROM epmesh_peers", "1");
    }

    @Test
    void defaultJavaSslFactory_trustsTheAuthoritiesOfTheRuntime_andNoOthers() throws Exception {
        assumeTrue(host.run("sh", "-c", "command -v openssl").exit() == 0, "openssl is missing");
        assumeTrue(System.getProperty("epmesh.launcher") == null, "a package has its own runtime");
        Path certificate = database.offerTls();
        Peer peer =
                startWith(database.url() + "&sslfactory=org.postgresql.ssl.DefaultJavaSSLFactory");
        awaitLog(peer, "SSL error");
        assertThat(peer.log()).contains("unable to find valid certification path", "sslrootcert");

        peer.kill();
        peer.restartWith(
                trustStore(certificate),
                Path.of(System.getProperty("java.home"), "lib/security/cacerts"));
        awaitRows("SELECT count(*) FROM epmesh_peers", "1");
    }

    private Path trustStore(Path certificate) throws IOException, GeneralSecurityException {
        Path file = host.directory().resolve("cacerts");
        try (InputStream in = Files.newInputStream(certificate);
                OutputStream out = Files.newOutputStream(file)) {
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            store.setCertificateEntry(
                    "database", CertificateFactory.getInstance("X.509").generateCertificate(in));
            store.store(out, "changeit".toCharArray());
        }
        return file;
    }
}
