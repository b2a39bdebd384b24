package io.shareddb.engine.mysql.flavor.mariadb;

import io.shareddb.engine.mysql.admin.Content;
import io.shareddb.engine.mysql.admin.GlobalVariables;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import java.util.List;

/** Lists the system tables that contain user data, and detects changes to an engine's catalog. */
final class Catalog {
    /**
     * The tables of {@code mysql} whose rows are user data: accounts, roles, grants, routines, packages, events,
     * foreign servers, time zones and the cluster's global variables.
     *
     * <p>A snapshot copies these tables as rows, which is exact within one series. No statement is executed, so the
     * result does not depend on the order, on the session, or on events whose schedule has passed.
     */
    static final List<String> SYSTEM_TABLES = List.of(
            "global_priv",
            "db",
            "tables_priv",
            "columns_priv",
            "procs_priv",
            "proxies_priv",
            "roles_mapping",
            "servers",
            "proc",
            "event",
            "time_zone",
            "time_zone_name",
            "time_zone_transition",
            "time_zone_transition_type",
            "time_zone_leap_second",
            GlobalVariables.TABLE_NAME);

    private Catalog() {}

    /**
     * Returns the condition that selects the user data in a system table. It excludes the accounts of the operator and
     * the health check.
     */
    static String userRowsCondition(String systemTable) {
        return switch (systemTable) {
            case "global_priv", "db", "tables_priv", "columns_priv", "procs_priv", "proxies_priv", "roles_mapping" ->
                "`User`<>'" + EngineAccess.OPERATOR + "' AND NOT " + Content.HEALTH_CHECK_ACCOUNTS;
            default -> "TRUE";
        };
    }

    /**
     * Returns a fingerprint of the catalog. Two fingerprints are equal if and only if no schema object, account or
     * routine changed between them.
     */
    static String fingerprint(AdminSession session) {
        StringBuilder fingerprint = new StringBuilder();
        for (String sql : List.of(
                "SELECT schema_name, default_collation_name, schema_comment FROM information_schema.schemata"
                        + " WHERE schema_name NOT IN " + Content.SYSTEM_DATABASES + " ORDER BY 1",
                "SELECT table_schema, table_name, table_type, create_time, create_options, table_collation,"
                        + " table_comment"
                        + " FROM information_schema.tables WHERE table_schema NOT IN " + Content.SYSTEM_DATABASES
                        + " ORDER BY 1, 2",
                "SELECT table_schema, table_name, MD5(view_definition), definer, security_type"
                        + " FROM information_schema.views WHERE table_schema NOT IN " + Content.SYSTEM_DATABASES
                        + " ORDER BY 1, 2",
                "SELECT trigger_schema, trigger_name, event_object_table, created, action_order, MD5(action_statement)"
                        + " FROM information_schema.triggers WHERE trigger_schema NOT IN " + Content.SYSTEM_DATABASES
                        + " ORDER BY 1, 2",
                "CHECKSUM TABLE mysql." + String.join(", mysql.", SYSTEM_TABLES))) {
            session.rows(sql).forEach(row -> fingerprint.append(row.values()).append('\n'));
        }
        return fingerprint.toString();
    }
}
