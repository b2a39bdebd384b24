package io.shareddb.engine.mysql.flavor.mariadb;

import io.shareddb.engine.mysql.admin.TrackedVariables;
import io.shareddb.engine.mysql.flavor.SessionDialect;
import io.shareddb.engine.mysql.sql.Quoting;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The MariaDB-specific handling of client sessions. */
final class MariaDbSessionDialect implements SessionDialect {
    private static final TrackedVariables TRACKED = TrackedVariables.of(
            "autocommit",
            "character_set_client",
            "character_set_connection",
            "character_set_results",
            "time_zone",
            "sql_mode",
            "tx_isolation",
            "last_gtid",
            "sql_log_bin",
            "binlog_format");

    @Override
    public String setup(Set<String> variables) {
        return "SET SESSION session_track_system_variables='" + TRACKED.mergeWith(variables)
                + "', session_track_schema=1, session_track_state_change=1,"
                + " session_track_transaction_info='CHARACTERISTICS'";
    }

    /**
     * Returns the version for the handshake. Before 11.0, MariaDB presents itself as an old MySQL, so that MySQL
     * drivers do not request newer features.
     */
    @Override
    public String greetingVersion(String version) {
        return version.startsWith("10.") ? "5.5.5-" + version : version;
    }

    @Override
    public Set<String> trackedVariables() {
        return Set.copyOf(TRACKED.names());
    }

    @Override
    public String awaitPositionQuery(String position, Duration timeout) {
        return String.format(
                Locale.ROOT,
                "SELECT MASTER_GTID_WAIT(%s, %.3f)",
                Quoting.string(position),
                Math.max(0, timeout.toMillis()) / 1000.0);
    }

    /**
     * Returns a {@code KILL SOFT} statement. A hard kill would commit a transaction that is waiting for its quorum, and
     * {@code KILL QUERY} would even report success to the client.
     */
    @Override
    public String killStatement(long connectionId, boolean queryOnly) {
        return "KILL SOFT " + (queryOnly ? "QUERY " : "CONNECTION ") + Long.toUnsignedString(connectionId);
    }

    @Override
    public boolean resetRestoresDefaultCharset() {
        return false;
    }

    @Override
    public Optional<String> idleTimeoutMessage() {
        return Optional.empty();
    }

    @Override
    public String gtidVariable() {
        return "last_gtid";
    }

    @Override
    public Map<String, String> protectedVariables() {
        return Map.of("sql_log_bin", "ON", "binlog_format", "ROW");
    }

    @Override
    public boolean supportsProcessInfo(String version) {
        return true;
    }
}
