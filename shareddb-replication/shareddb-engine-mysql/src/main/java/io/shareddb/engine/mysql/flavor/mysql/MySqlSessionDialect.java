package io.shareddb.engine.mysql.flavor.mysql;

import io.shareddb.engine.mysql.admin.TrackedVariables;
import io.shareddb.engine.mysql.flavor.SessionDialect;
import io.shareddb.engine.mysql.sql.Quoting;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The MySQL-specific handling of client sessions. */
final class MySqlSessionDialect implements SessionDialect {
    private static final TrackedVariables TRACKED = TrackedVariables.of(
            "autocommit",
            "character_set_client",
            "character_set_connection",
            "character_set_results",
            "time_zone",
            "sql_mode",
            "transaction_isolation",
            "sql_log_bin",
            "binlog_format",
            "gtid_next",
            "session_track_gtids");

    /**
     * Returns the statement that enables session tracking. The list of tracked variables is assigned last, because any
     * later change of a listed variable is reported and would close the session.
     */
    @Override
    public String setup(Set<String> variables) {
        return "SET SESSION session_track_gtids=OWN_GTID, session_track_schema=ON, session_track_state_change=ON,"
                + " session_track_transaction_info=CHARACTERISTICS, session_track_system_variables='"
                + TRACKED.mergeWith(variables) + "'";
    }

    @Override
    public String greetingVersion(String version) {
        return version;
    }

    @Override
    public Set<String> trackedVariables() {
        return Set.copyOf(TRACKED.names());
    }

    @Override
    public String awaitPositionQuery(String gtidSet, Duration timeout) {
        return String.format(
                Locale.ROOT,
                "SELECT WAIT_FOR_EXECUTED_GTID_SET(%s, %.3f)",
                Quoting.string(gtidSet),
                Math.max(1, timeout.toMillis()) / 1000.0); // A timeout of 0 would wait forever.
    }

    /** Returns a {@code KILL} statement. Neither form interrupts a commit that is waiting for its quorum. */
    @Override
    public String killStatement(long connectionId, boolean queryOnly) {
        return "KILL " + (queryOnly ? "QUERY " : "CONNECTION ") + Long.toUnsignedString(connectionId);
    }

    @Override
    public boolean resetRestoresDefaultCharset() {
        return true;
    }

    @Override
    public Optional<String> idleTimeoutMessage() {
        return Optional.of("The client was disconnected by the server because of inactivity."
                + " See wait_timeout and interactive_timeout for configuring this behavior.");
    }

    @Override
    public String gtidVariable() {
        return "";
    }

    @Override
    public Map<String, String> protectedVariables() {
        return Map.of(
                "sql_log_bin", "ON",
                "binlog_format", "ROW",
                "gtid_next", "AUTOMATIC",
                "session_track_gtids", "OWN_GTID");
    }

    @Override
    public boolean supportsProcessInfo(String version) {
        return version.startsWith("8.");
    }
}
