package io.epmesh.gossip.discovery;

import java.sql.SQLException;
import java.util.regex.Pattern;

/// Says what an operator can do about a failure of the discovery database that the `join` setting
/// names.
public final class DatabaseAdvice {
    public static final String GENERAL =
            "check the database and join-password-file; the user must be allowed to create, read"
                    + " and write the table epmesh_peers";

    private static final String LOCK_NOT_AVAILABLE = "55P03";
    private static final String QUERY_CANCELED = "57014";
    private static final String INVALID_SCHEMA_NAME = "3F000";
    private static final Pattern TLS = Pattern.compile("SSL|sslmode|(?i:hostname)verifier");

    private DatabaseAdvice() {}

    public static String of(Exception failure) {
        String state = failure instanceof SQLException sql ? String.valueOf(sql.getSQLState()) : "";
        return switch (state) {
            case LOCK_NOT_AVAILABLE ->
                    "another session locks the table epmesh_peers; find it in pg_locks";
            case QUERY_CANCELED ->
                    "check the database's load and locks, or raise socketTimeout in the URL";
            case INVALID_SCHEMA_NAME ->
                    "create the schema that currentSchema names, and grant the user USAGE on it";
            default -> ofMessage(String.valueOf(failure.getMessage()));
        };
    }

    /// Chooses the advice by the error text. SQL states do not distinguish these cases: PgBouncer
    /// uses one state for all its errors, and the driver uses one state for most failed
    /// connections.
    private static String ofMessage(String message) {
        if (message.contains("unsupported startup parameter")) {
            return "a pooler refuses this setting; remove it from the URL";
        }
        if (message.contains("statement pooling")) {
            return "set the pooler's pool_mode to transaction or session";
        }
        if (message.startsWith("Unable to parse URL")) {
            return "correct the URL; a % in a value must be written as %25";
        }
        if (TLS.matcher(message).find() && !message.contains("pg_hba.conf")) {
            return "check sslmode and sslrootcert in the URL, and the database's certificate."
                    + " By default, the password is sent only over verified TLS;"
                    + " sslmode=disable sends it without";
        }
        return GENERAL;
    }
}
