package io.shareddb.engine.mysql.flavor.mysql;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.external.EngineProblem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces the configuration that a MySQL server needs in every role. Startup options are checked, and all other
 * settings are applied and persisted. A server with default settings can be configured while it runs. A server that was
 * started with the right options is left unchanged.
 */
final class EngineRequirements {
    private static final Logger log = LoggerFactory.getLogger(EngineRequirements.class);
    private static final Pattern VERSION = Pattern.compile("^(\\d+)\\.(\\d+)\\.(\\d+)");
    private static final int MAX_ANONYMOUS_POLLS = 100;
    private static final int ANONYMOUS_POLL_MILLIS = 100;

    /** A system variable and its value, in the form in which {@code SELECT} returns it. */
    private record Setting(String name, String value) {
        String sql() {
            return name + "=" + (value.matches("\\d+") ? value : "'" + value + "'");
        }
    }

    private static final List<Setting> SETTINGS = List.of(
            new Setting("binlog_format", "ROW"),
            new Setting("binlog_row_image", "FULL"),
            new Setting("binlog_row_metadata", "FULL"),
            new Setting("binlog_checksum", "CRC32"),
            // Compression would hide rows and markers from the history.
            new Setting("binlog_transaction_compression", "0"),
            new Setting("replica_preserve_commit_order", "1"));

    private static final List<Setting> SEMI_SYNC_SETTINGS = List.of(
            new Setting("rpl_semi_sync_source_timeout", "18446744073709551615"),
            new Setting("rpl_semi_sync_source_wait_point", "AFTER_SYNC"),
            new Setting("rpl_semi_sync_source_wait_no_replica", "1"),
            new Setting("rpl_semi_sync_source_wait_for_replica_count", "1"));

    /**
     * Settings for the next start. Replication stays stopped until the operator has compared the engine with the log,
     * and partially received transactions are discarded.
     */
    private static final List<Setting> STARTUP_SETTINGS =
            List.of(new Setting("skip_replica_start", "1"), new Setting("relay_log_recovery", "1"));

    private EngineRequirements() {}

    static void check(AdminSession session) {
        String version = session.value("SELECT VERSION()");
        Matcher versionMatcher = VERSION.matcher(version);
        if (version.contains("MariaDB") || !versionMatcher.find() || !isSupportedVersion(versionMatcher)) {
            throw new EngineException("the engine is '" + version + "' (expected: MySQL 8.0.26 or newer)");
        }
        List<String> problems = new ArrayList<>();
        foreignKeyProblem(session)
                .ifPresent(
                        problem -> problems.add(problem.text() + " (start the engine with " + problem.option() + ")"));
        if (!session.value("SELECT @@GLOBAL.log_bin").equals("1")) {
            problems.add("log_bin is OFF (start the engine without --skip-log-bin)");
        }
        if (session.value("SELECT @@GLOBAL.server_id").equals(Long.toString(MySqlRelayDialect.SERVER_ID))
                || session.value("SELECT @@GLOBAL.server_id").equals("0")) {
            problems.add("server_id is " + session.value("SELECT @@GLOBAL.server_id")
                    + " (start the engine with --server-id=1)");
        }
        if (!problems.isEmpty()) {
            throw new EngineException("the engine cannot be used: " + String.join("; ", problems));
        }
    }

    /**
     * Checks that InnoDB handles foreign keys natively, which is an option since MySQL 9.6. Otherwise {@code REPLACE}
     * on a parent row would keep its child rows on the leader and delete them on followers.
     */
    static Optional<EngineProblem> foreignKeyProblem(AdminSession session) {
        return session.row("SHOW GLOBAL VARIABLES WHERE variable_name='innodb_native_foreign_keys' AND value='OFF'")
                .map(row -> new EngineProblem("innodb_native_foreign_keys is OFF", "--innodb-native-foreign-keys=ON"));
    }

    private static boolean isSupportedVersion(Matcher version) {
        int major = Integer.parseInt(version.group(1));
        int minor = Integer.parseInt(version.group(2));
        return major > 8 || (major == 8 && (minor > 0 || Integer.parseInt(version.group(3)) >= 26));
    }

    /**
     * Applies the required settings. Replication must be stopped, and the engine must be read-only except for
     * administrators.
     */
    static void apply(AdminSession session) {
        installSemiSync(session);
        enableGtids(session);
        SETTINGS.forEach(setting -> persist(session, setting));
        SEMI_SYNC_SETTINGS.forEach(setting -> persist(session, setting));
        for (Setting setting : STARTUP_SETTINGS) {
            if (!session.value("SELECT @@GLOBAL." + setting.name()).equals(setting.value())) {
                session.execute("SET PERSIST_ONLY " + setting.sql());
            }
        }
    }

    private static void persist(AdminSession session, Setting setting) {
        if (!session.value("SELECT @@GLOBAL." + setting.name()).equals(setting.value())) {
            log.info("persisting the engine variable {}", setting.sql());
            session.execute("SET PERSIST " + setting.sql());
        }
    }

    private static void installSemiSync(AdminSession session) {
        boolean installed = session.row("SELECT 1 FROM information_schema.plugins"
                        + " WHERE plugin_name='rpl_semi_sync_source' AND plugin_status='ACTIVE'")
                .isPresent();
        if (installed) {
            return;
        }
        boolean readOnly = session.value("SELECT @@GLOBAL.super_read_only").equals("1");
        session.execute("SET SESSION sql_log_bin=0");
        try {
            if (readOnly) {
                session.execute("SET GLOBAL super_read_only=0");
            }
            session.execute("INSTALL PLUGIN rpl_semi_sync_source SONAME 'semisync_source.so'");
        } finally {
            if (readOnly) {
                session.execute("SET GLOBAL super_read_only=1");
            }
            session.execute("SET SESSION sql_log_bin=1");
        }
    }

    /** Enables GTIDs one mode at a time, as the server requires. Completed steps are skipped. */
    static void enableGtids(AdminSession session) {
        if (!session.value("SELECT @@GLOBAL.enforce_gtid_consistency").equals("ON")) {
            session.execute("SET PERSIST enforce_gtid_consistency=WARN");
            session.execute("SET PERSIST enforce_gtid_consistency=ON");
        }
        List<String> steps = List.of("OFF", "OFF_PERMISSIVE", "ON_PERMISSIVE", "ON");
        int currentStep = steps.indexOf(session.value("SELECT @@GLOBAL.gtid_mode"));
        for (int step = currentStep + 1; step < steps.size(); step++) {
            if (steps.get(step).equals("ON")) {
                awaitAnonymousTransactions(session);
            }
            session.execute("SET PERSIST gtid_mode=" + steps.get(step));
        }
    }

    private static void awaitAnonymousTransactions(AdminSession session) {
        for (int poll = 0; poll < MAX_ANONYMOUS_POLLS; poll++) {
            String ongoingCount = session.row("SHOW STATUS LIKE 'Ongoing_anonymous_transaction_count'")
                    .map(row -> AdminSession.text(row, "value"))
                    .orElse("0");
            if (ongoingCount.equals("0")) {
                return;
            }
            session.execute("DO SLEEP(" + ANONYMOUS_POLL_MILLIS / 1000.0 + ")");
        }
        throw new EngineException("cannot enable gtid_mode: transactions without a GTID have been open for more than "
                + MAX_ANONYMOUS_POLLS * ANONYMOUS_POLL_MILLIS / 1000 + "s (commit them or roll them back)");
    }
}
