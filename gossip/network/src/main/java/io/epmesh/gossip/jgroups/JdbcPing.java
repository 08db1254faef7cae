package io.epmesh.gossip.jgroups;

import io.epmesh.gossip.discovery.DatabaseAdvice;
import io.epmesh.gossip.discovery.JdbcTransactions;
import io.epmesh.gossip.discovery.JoinTarget;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jgroups.Address;
import org.jgroups.View;
import org.jgroups.protocols.JDBC_PING2;
import org.jgroups.protocols.PingData;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.Util;

/// `join = jdbc:postgresql://…`: JGroups' `JDBC_PING2`, with one row for each member of a
/// [SharedList].
final class JdbcPing extends JDBC_PING2 implements SharedList.Store {
    private static final String UNDEFINED_TABLE = "42P01";

    /// The errors of a peer that creates the table at the same moment as another.
    private static final Set<String> CREATED_MEANWHILE = Set.of("23505", "42P07", "42710");

    private static final int MAX_REMOVALS = 2_500;

    private final JdbcTransactions transactions;
    private List<PingData> rows = List.of(); // as last listed
    private volatile String advice = DatabaseAdvice.GENERAL; // for the last failure

    JdbcPing(JoinTarget.Database database) {
        transactions = new JdbcTransactions(database);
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
        // JGroups cannot parse an invalid row, so the query replaces such a row with a placeholder
        // at port 0, which list() filters out.
        setSelectAllPingdataSql(
                """
                SELECT CASE WHEN valid THEN address ELSE 'uuid://0-0-0-0-0' END,
                    CASE WHEN valid THEN ip ELSE '0.0.0.0:0' END, coord
                FROM (SELECT *, address ~ '^uuid://%s$' AND ip ~ '^%s$' AS valid
                    FROM epmesh_peers WHERE cluster = ? LIMIT %s) AS listed
                """
                        .formatted(
                                SharedList.UUID_PATTERN,
                                SharedList.ADDRESS_PATTERN,
                                SharedList.MAX_ENTRIES));
    }

    @Override
    protected void loadDriver() {}

    @Override
    protected void createSchema() {}

    @Override
    public void stop() {}

    @Override
    protected void handleView(View current, View before, boolean coordinatorChanged) {}

    @Override
    public String advice() {
        return advice;
    }

    @Override
    public SharedList.Listing list() throws IOException {
        advice = DatabaseAdvice.GENERAL;
        try {
            List<PingData> all = readOrCreate();
            rows =
                    all.stream()
                            .filter(it ->
                                    NettyTransport.socketAddress(it.getPhysicalAddr()).getPort()
                                            != 0)
                            .toList();
            return new SharedList.Listing(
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
        List<PingData> all = new ArrayList<>();
        try {
            transactions.run(connection -> all.addAll(select(connection)));
        } catch (SQLException e) {
            if (!UNDEFINED_TABLE.equals(e.getSQLState())) {
                throw e;
            }
            create();
        }
        return all;
    }

    /// Reads this mesh's rows. JGroups' own query method is not used, because it would close the
    /// connection before the commit.
    private List<PingData> select(Connection connection) throws Exception {
        List<PingData> all = new ArrayList<>();
        try (PreparedStatement query = connection.prepareStatement(select_all_pingdata_sql)) {
            query.setString(1, cluster_name);
            try (ResultSet row = query.executeQuery()) {
                while (row.next()) {
                    Address member = Util.addressFromString(row.getString(1));
                    IpAddress listens = new IpAddress(row.getString(2));
                    all.add(new PingData(member, true, "", listens).coord(row.getBoolean(3)));
                }
            }
        }
        return all;
    }

    private void create() throws Exception {
        try {
            transactions.run(connection -> {
                try (Statement create = connection.createStatement()) {
                    create.execute(initialize_sql);
                }
            });
        } catch (SQLException e) {
            if (!CREATED_MEANWHILE.contains(String.valueOf(e.getSQLState()))) {
                throw e;
            }
        }
    }

    /// Writes changed rows and deletes expired rows. A peer that resigns as coordinator passes no
    /// peers and so writes nothing: the remaining coordinator corrects that peer's row.
    @Override
    public void update(List<PingData> members, Set<Address> expired) throws IOException {
        List<PingData> changed = SharedList.missing(members, rows);
        List<Address> removals = expired.stream().sorted().limit(MAX_REMOVALS).toList();
        // Each transaction locks its rows in order, so two coordinators cannot deadlock.
        try {
            if (!changed.isEmpty()) {
                transactions.run(connection -> {
                    for (PingData member : changed) {
                        insert(connection, member, cluster_name);
                    }
                });
            }
            if (!removals.isEmpty()) {
                transactions.run(connection -> {
                    for (Address address : removals) {
                        delete(connection, cluster_name, address);
                    }
                });
            }
        } catch (Exception e) {
            throw failure(e);
        }
    }

    /// Adds the cause, since the driver's message often says only that the attempt failed. Joins
    /// the lines of the server's message, which may include a position in the statement.
    private IOException failure(Exception e) {
        advice = DatabaseAdvice.of(e);
        String text = e.getMessage() + (e.getCause() == null ? "" : " (" + e.getCause() + ")");
        return new IOException(text.replaceAll("\\s*\\n\\s*", "; "), e);
    }
}
