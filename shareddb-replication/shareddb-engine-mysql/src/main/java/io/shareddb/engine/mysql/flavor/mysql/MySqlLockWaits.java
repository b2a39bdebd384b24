package io.shareddb.engine.mysql.flavor.mysql;

import io.shareddb.engine.mysql.flavor.ActivityReader;
import io.shareddb.engine.mysql.flavor.ActivityReader.Wait;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads lock waits from the performance schema, or from the InnoDB status output if the performance schema is disabled.
 * Stateless.
 */
final class MySqlLockWaits implements ActivityReader.LockWaits {
    private static final String LOCK_WAITS_QUERY =
            "SELECT REQUESTING_ENGINE_TRANSACTION_ID, BLOCKING_ENGINE_TRANSACTION_ID"
                    + " FROM performance_schema.data_lock_waits";

    @Override
    public List<ActivityReader.Wait> read(Statement statement) throws SQLException {
        List<ActivityReader.Wait> waits = ActivityReader.readWaits(statement, LOCK_WAITS_QUERY);
        if (!waits.isEmpty()) {
            return waits;
        }
        try (ResultSet status = statement.executeQuery("SHOW ENGINE INNODB STATUS")) {
            return status.next() ? InnodbStatus.parseWaits(status.getString(3)) : List.of();
        }
    }

    /**
     * Parses lock waits from the output of {@code SHOW ENGINE INNODB STATUS}. Stateless.
     *
     * <p>The output lists the locks of each transaction if {@code innodb_status_output_locks} is on. It lists at most
     * ten per transaction, so a blocker that holds more locks may be missed.
     *
     * <pre>
     * RECORD LOCKS space id 3 page no 4 n bits 72 index PRIMARY of table `t`.`a` trx id 1627 lock_mode X waiting
     * Record lock, heap no 4 PHYSICAL RECORD: …
     * </pre>
     */
    static final class InnodbStatus {
        private static final Pattern LOCKS_LINE = Pattern.compile(
                "^RECORD LOCKS (space id \\d+ page no \\d+) .* trx id (\\d+) lock[_ ]mode (.*)$", Pattern.MULTILINE);
        private static final Pattern RECORD_LINE = Pattern.compile("^Record lock, heap no (\\d+)");

        private InnodbStatus() {}

        static List<Wait> parseWaits(String status) {
            Map<String, Set<String>> holders = new HashMap<>();
            Map<String, Set<String>> waiters = new HashMap<>();
            Map<String, Set<String>> target = holders;
            String page = "";
            String transaction = "";
            for (String line : status.split("\n", -1)) {
                Matcher locks = LOCKS_LINE.matcher(line);
                if (locks.find()) {
                    page = locks.group(1);
                    transaction = locks.group(2);
                    target = locks.group(3).endsWith("waiting") ? waiters : holders;
                    continue;
                }
                Matcher record = RECORD_LINE.matcher(line);
                if (record.find()) {
                    target.computeIfAbsent(page + " " + record.group(1), key -> new HashSet<>())
                            .add(transaction);
                }
            }
            List<Wait> waits = new ArrayList<>();
            waiters.forEach((record, waiting) -> {
                for (String waiter : waiting) {
                    holders.getOrDefault(record, Set.of()).stream()
                            .filter(holder -> !holder.equals(waiter))
                            .forEach(holder -> waits.add(new Wait(waiter, holder)));
                }
            });
            return waits;
        }
    }
}
