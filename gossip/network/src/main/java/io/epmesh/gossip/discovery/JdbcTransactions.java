package io.epmesh.gossip.discovery;

import io.epmesh.base.files.FileErrors;
import io.epmesh.base.network.Addresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;

/// Runs transactions in the database of `join`, each on a new connection. No connection stays open,
/// since a fleet would exhaust the database's connections.
///
/// The driver's timeout only closes the socket, and PostgreSQL does not notice that while a
/// statement runs. So each transaction gets limits that the server enforces. All settings are local
/// to the transaction: a pooler such as PgBouncer refuses them at login, and would pass those of a
/// session on to its other clients.
public final class JdbcTransactions {
    private static final int TIMEOUT_SECONDS = 5;

    /// Short, because each peer that waits for a lock occupies one of the database's connections.
    private static final int LOCK_MILLIS = 1_000;

    private static final int MAX_PASSWORD_BYTES = 4_096;

    /// Matches the URL's `currentSchema` parameter, which is removed and applied to each
    /// transaction instead. A value with an invalid percent escape does not match, so it stays in
    /// the URL and the driver reports it.
    private static final Pattern SCHEMA =
            Pattern.compile("(?<=[?&])currentSchema=((?:[^&%]|%\\p{XDigit}{2})*+)(?:&|$)");

    /// The statements of one transaction.
    public interface Work {
        void run(Connection connection) throws Exception;
    }

    private final String url;
    private final Optional<String> schema;
    private final Optional<Path> passwordFile;

    public JdbcTransactions(JoinTarget.Database database) {
        url = SCHEMA.matcher(database.url()).replaceAll("");
        schema =
                SCHEMA.matcher(database.url())
                        .results()
                        .map(it -> URLDecoder.decode(it.group(1), StandardCharsets.UTF_8))
                        .reduce((_, last) -> last);
        passwordFile = database.passwordFile();
    }

    /// Commits the work, or rolls it back. A pooler would drop a connection to the server that is
    /// left in a transaction.
    public void run(Work work) throws Exception {
        try (Connection connection = connect()) {
            connection.setAutoCommit(false);
            try {
                setTimeouts(connection);
                selectSchema(connection);
                work.run(connection);
                connection.commit();
            } catch (SQLException e) {
                try {
                    connection.rollback();
                } catch (SQLException broken) {
                    e.addSuppressed(broken);
                }
                throw e;
            }
        }
    }

    /// Makes the server time out before the driver does, unless the server's timeouts are lower
    /// already. Also makes the commit skip the wait for a standby server, since no timeout applies
    /// to that wait. A row that is lost in a failover is written again.
    private static void setTimeouts(Connection connection) throws SQLException {
        int socketMillis = connection.getNetworkTimeout();
        int millis = (socketMillis == 0 ? TIMEOUT_SECONDS * 1_000 : socketMillis) / 5 * 4;
        try (Statement settings = connection.createStatement()) {
            settings.execute(
                    """
                    SELECT set_config('synchronous_commit', 'local', true)
                    UNION ALL SELECT set_config(name, millis::text, true)
                    FROM (VALUES ('lock_timeout', %d), ('statement_timeout', %d),
                        ('idle_in_transaction_session_timeout', %d)) AS limits (name, millis)
                    WHERE current_setting(name)::interval NOT BETWEEN '1ms' AND millis * interval '1ms'
                    """
                            .formatted(LOCK_MILLIS, millis, millis));
        }
    }

    private void selectSchema(Connection connection) throws SQLException {
        if (schema.isPresent()) {
            try (PreparedStatement path =
                    connection.prepareStatement("SELECT set_config('search_path', ?, true)")) {
                path.setString(1, schema.get());
                path.execute();
            }
        }
    }

    /// Parameters in the URL override the properties that are set here.
    private Connection connect() throws SQLException {
        Properties properties = new Properties();
        properties.setProperty("ApplicationName", "epmesh");
        properties.setProperty("assumeMinServerVersion", "9.6"); // sends the name at login
        properties.setProperty("connectTimeout", Integer.toString(TIMEOUT_SECONDS));
        properties.setProperty("socketTimeout", Integer.toString(TIMEOUT_SECONDS));
        // poolers may not support prepared statements
        properties.setProperty("prepareThreshold", "0");
        if (passwordFile.isPresent()) {
            properties.setProperty("password", password(passwordFile.get()));
        }
        if (sendsPasswordOverNetwork(properties)) {
            properties.setProperty("sslmode", "verify-full");
        }
        return DriverManager.getConnection(url, properties);
    }

    /// Asks the driver, which also takes a host from the URL's parameters, and a password from
    /// `.pgpass`.
    private boolean sendsPasswordOverNetwork(Properties properties) throws SQLException {
        Map<String, String> used = new HashMap<>();
        for (DriverPropertyInfo it :
                DriverManager.getDriver(url).getPropertyInfo(url, properties)) {
            used.put(it.name, it.value);
        }
        return used.get("password") != null && !isLoopback(String.valueOf(used.get("PGHOST")));
    }

    private static boolean isLoopback(String host) {
        return host.equals("localhost")
                || Addresses.parse(host.replaceAll("^\\[|]$", ""))
                        .filter(InetAddress::isLoopbackAddress)
                        .isPresent();
    }

    /// The file is read for each connection, so that the password can be changed while the peer
    /// runs.
    ///
    /// @throws SQLException says why the file is unusable
    public static String password(Path file) throws SQLException {
        String problem;
        try {
            if (FileErrors.isInaccessible(file)) {
                problem = "the peer's user cannot read it. Let that user enter its directory";
            } else if (!Files.isRegularFile(file)) {
                problem = Files.exists(file) ? "not a regular file" : "no such file";
            } else if (Files.getPosixFilePermissions(file)
                    .contains(PosixFilePermission.OTHERS_READ)) {
                problem = "other users can read it. Run chmod o-r on it";
            } else if (Files.size(file) > MAX_PASSWORD_BYTES) {
                problem = "too large (expected: the password on one line)";
            } else {
                return Files.readString(file).lines().findFirst().orElse("");
            }
        } catch (IOException e) {
            problem = "the peer's user cannot read it as UTF-8 text";
        }
        throw new SQLException("join-password-file: %s: %s".formatted(file, problem));
    }
}
