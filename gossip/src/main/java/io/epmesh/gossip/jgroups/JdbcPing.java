package io.epmesh.gossip.jgroups;

import io.epmesh.gossip.JoinTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.jgroups.Address;
import org.jgroups.View;
import org.jgroups.protocols.JDBC_PING2;
import org.jgroups.protocols.PingData;

/// `join = jdbc:postgresql://…`: JGroups' `JDBC_PING2`, with one row for each member of a [Roster].
///
/// JGroups would use the database on the threads that start the channel and install views, and only
/// log its failures. Here only [#find] uses it. No connection stays open, since a fleet would take
/// all that a database allows.
final class JdbcPing extends JDBC_PING2 implements Source, Roster.Store {
    private static final String UNDEFINED_TABLE = "42P01";

    /// The errors of a peer that creates the table at the same moment as another.
    private static final Set<String> CREATED_MEANWHILE = Set.of("23505", "42P07", "42710");

    private static final String TIMEOUT_SECONDS = "5";
    private static final int MAX_REMOVALS = 2_500;
    private static final int MAX_PASSWORD_BYTES = 4_096;

    private final Roster roster = new Roster(this, System::nanoTime);
    private final JoinTarget.Database database;
    private List<PingData> rows = List.of(); // as last listed

    JdbcPing(JoinTarget.Database database) {
        this.database = database;
        registerShutdownHook(false);
        setInitializeSql(
                """
                CREATE TABLE epmesh_peers (address text PRIMARY KEY, name text,
                    cluster text NOT NULL, ip text NOT NULL, coord boolean)
                """);
        setInsertSingleSql(
                """
                INSERT INTO epmesh_peers VALUES (?, ?, ?, ?, ?) ON CONFLICT (address) DO UPDATE
                SET cluster = excluded.cluster, ip = excluded.ip, coord = excluded.coord
                """);
        setDeleteSingleSql("DELETE FROM epmesh_peers WHERE address = ?");
        // One invalid row would keep JGroups from reading any, so such rows read as port 0.
        setSelectAllPingdataSql(
                """
                SELECT CASE WHEN valid THEN address ELSE 'uuid://0-0-0-0-0' END, '',
                    CASE WHEN valid THEN ip ELSE '0.0.0.0:0' END, coord
                FROM (SELECT *, address ~ '^uuid://%s$' AND ip ~ '^%s$' AS valid
                    FROM epmesh_peers WHERE cluster = ? LIMIT %s) AS listed
                """
                        .formatted(
                                Roster.UUID_PATTERN, Roster.ADDRESS_PATTERN, Roster.MAX_ENTRIES));
    }

    @Override
    protected void loadDriver() {}

    @Override
    protected void createSchema() {}

    /// The next coordinator removes this peer's row.
    @Override
    public void stop() {}

    @Override
    protected void handleView(View current, View before, boolean coordinatorChanged) {
        roster.view(current);
    }

    @Override
    public Found find() throws IOException {
        return roster.find();
    }

    @Override
    public int turns() {
        return roster.turns();
    }

    @Override
    public String advice() {
        return "check the database and join-password-file; the user must be allowed to create,"
                + " read and write the table epmesh_peers";
    }

    @Override
    public Roster.Listing list() throws IOException {
        try {
            List<PingData> all = readOrCreate();
            rows =
                    all.stream()
                            .filter(it ->
                                    NettyTransport.socketAddress(it.getPhysicalAddr()).getPort()
                                            != 0)
                            .toList();
            return new Roster.Listing(
                    rows,
                    Optional.of(all.size() - rows.size())
                            .filter(invalid -> invalid > 0)
                            .map(
                                    "rows of epmesh_peers that name no peer: %d; delete them"
                                            ::formatted));
        } catch (Exception e) {
            throw failure(e);
        }
    }

    private List<PingData> readOrCreate() throws Exception {
        try {
            return readFromDB(cluster_name);
        } catch (SQLException e) {
            if (!UNDEFINED_TABLE.equals(e.getSQLState())) {
                throw e;
            }
        }
        try (Connection connection = getConnection();
                Statement create = connection.createStatement()) {
            create.execute(initialize_sql);
        } catch (SQLException e) {
            if (!CREATED_MEANWHILE.contains(String.valueOf(e.getSQLState()))) {
                throw e;
            }
        }
        return List.of();
    }

    /// A peer that resigns writes nothing: the coordinator corrects its row.
    @Override
    public void update(List<PingData> members, Set<Address> gone) throws IOException {
        List<PingData> changed = Roster.missing(members, rows);
        if (changed.isEmpty() && gone.isEmpty()) {
            return;
        }
        try (Connection connection = getConnection()) {
            connection.setAutoCommit(false);
            // Each transaction locks its rows in order, so two coordinators cannot deadlock.
            for (PingData member : changed) {
                insert(connection, member, cluster_name);
            }
            connection.commit();
            for (Address stranger : gone.stream().sorted().limit(MAX_REMOVALS).toList()) {
                delete(connection, cluster_name, stranger);
            }
            connection.commit();
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    /// Parameters of the URL override these.
    @Override
    protected Connection getConnection() throws SQLException {
        Properties properties = new Properties();
        properties.setProperty("ApplicationName", "epmesh");
        properties.setProperty("connectTimeout", TIMEOUT_SECONDS);
        properties.setProperty("socketTimeout", TIMEOUT_SECONDS);
        properties.setProperty("prepareThreshold", "0"); // for poolers such as PgBouncer
        if (database.passwordFile().isPresent()) {
            properties.setProperty("password", password(database.passwordFile().get()));
        }
        return DriverManager.getConnection(database.url(), properties);
    }

    /// Read for each connection, so that it can be changed while the peer runs.
    private static String password(Path file) throws SQLException {
        String flaw;
        try {
            if (!Files.isRegularFile(file)) {
                flaw = "no such file";
            } else if (Files.getPosixFilePermissions(file)
                    .contains(PosixFilePermission.OTHERS_READ)) {
                flaw = "other users can read it. Run chmod o-r on it";
            } else if (Files.size(file) > MAX_PASSWORD_BYTES) {
                flaw = "too large (expected: the password on one line)";
            } else {
                return Files.readString(file).lines().findFirst().orElse("");
            }
        } catch (IOException e) {
            flaw = "the peer's user cannot read it as UTF-8 text";
        }
        throw new SQLException("join-password-file: %s: %s".formatted(file, flaw));
    }

    /// The driver's message often says only that the attempt failed.
    private static IOException failure(Exception e) {
        return new IOException(
                e.getMessage() + (e.getCause() == null ? "" : " (" + e.getCause() + ")"), e);
    }
}
